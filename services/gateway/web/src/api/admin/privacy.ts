/** Finds, exports and erases what is held about a customer. An address travels only in request bodies. */

import { queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import type { components } from '../schema';

type Schemas = components['schemas'];
export type Found = Schemas['trunkline.reporting.v1.FindPersonalDataResponse'];
export type Erasure = Schemas['trunkline.reporting.v1.Erasure'];

const company = (companyId: string) => ({ path: { company_id: companyId } });

export const erasuresQuery = (companyId: string) =>
  queryOptions({
    queryKey: ['erasures', companyId],
    queryFn: ({ signal }) =>
      body(api.GET('/v1/companies/{company_id}/erasures', { params: company(companyId), signal })),
  });

export const findPerson = (companyId: string, address: string) =>
  body(api.POST('/v1/companies/{company_id}/personal-data:find', { params: company(companyId), body: { address } }));

export const erase = (companyId: string, whom: { address: string } | { everyoneOf: string }) =>
  body(api.POST('/v1/companies/{company_id}/personal-data:erase', { params: company(companyId), body: whom }));

/** All pages as one document, in the form that `trunkline erase --export` writes. */
export async function exportPerson(companyId: string, address: string): Promise<string> {
  const from = async (pageToken: string): Promise<Schemas['trunkline.reporting.v1.ExportPersonalDataResponse']> => {
    const request = { params: company(companyId), body: { address, pageToken } };
    const page = await body(api.POST('/v1/companies/{company_id}/personal-data:export', request));
    const rest = page.nextPageToken ? (await from(page.nextPageToken)).contacts : [];
    return { ...page, contacts: [...page.contacts, ...rest] };
  };
  const { contacts, threadsJson, leadsJson, numberJson } = await from('');
  const threads: unknown = JSON.parse(threadsJson || '[]');
  const leads: unknown = JSON.parse(leadsJson || '[]');
  const number: unknown = JSON.parse(numberJson || 'null');
  return JSON.stringify({ companyId, address, contacts, threads, leads, number }, null, 2);
}
