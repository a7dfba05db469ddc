/** The do-not-call lists of campaigns, of clients and of the operator, and their files. */

import { queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import type { components } from '../schema';
import type { FilePart, ListFormat } from './lists';

type Schemas = components['schemas'];
export type Suppressed = Schemas['trunkline.dialler.v1.SuppressedNumber'];
/** `error` says why its import has broken off. */
export type DoNotCallFile = Schemas['trunkline.campaigns.v1.DoNotCallFile'] & { error: string };

/** A campaign's list; without a campaign the client's; without a company the operator's. */
export interface DoNotCallList {
  company: string;
  campaignId?: string;
}

const OPERATOR = '/v1/do-not-call';
const COMPANY = '/v1/companies/{company_id}/do-not-call';
const CHANGING_MS = 500;
const QUIET_MS = 5000;

const ofCompany = (company: string) => ({ path: { company_id: company } });

export const stateOf = (file: DoNotCallFile): string =>
  file.error ? 'failed' : file.state.replace('DO_NOT_CALL_FILE_STATE_', '').toLowerCase();

export const isChanging = (file: DoNotCallFile): boolean => ['importing', 'undoing'].includes(stateOf(file));

export const summaryQuery = ({ company, campaignId }: DoNotCallList) =>
  queryOptions({
    queryKey: ['lead', company, 'do-not-call-summary', campaignId],
    queryFn: async ({ signal }) => {
      const { summary } = await (company
        ? body(api.GET(`${COMPANY}/summary`, { params: { ...ofCompany(company), query: { campaignId } }, signal }))
        : body(api.GET(`${OPERATOR}/summary`, { signal })));
      const files = summary?.imports.flatMap(({ file, error }) => (file ? Object.assign(file, { error }) : []));
      return { count: Number(summary?.entryCount ?? 0), files: files ?? [] };
    },
    refetchInterval: ({ state }) => (state.data?.files.some(isChanging) ? CHANGING_MS : QUIET_MS),
  });

export const suppressionsPage = ({ company, campaignId }: DoNotCallList, pageToken: string) =>
  body(api.GET(COMPANY, { params: { ...ofCompany(company), query: { campaignId, pageToken } } }));

export const findOperatorEntry = (number: string) => body(api.POST(`${OPERATOR}/find`, { body: { number } }));

export const suppress = ({ company, campaignId }: DoNotCallList, numbers: string[]) =>
  company
    ? body(api.POST(COMPANY, { params: ofCompany(company), body: { campaignId, numbers } }))
    : body(api.POST(OPERATOR, { body: { numbers } }));

export const liftSuppression = ({ company, campaignId }: DoNotCallList, number: string) =>
  company
    ? body(api.POST(`${COMPANY}/lift`, { params: ofCompany(company), body: { campaignId, number } }))
    : body(api.POST(`${OPERATOR}/lift`, { body: { number } }));

export const sendFilePart = (company: string, part: FilePart, signal: AbortSignal) =>
  company
    ? body(api.POST(`${COMPANY}/uploads`, { params: ofCompany(company), body: part, signal }))
    : body(api.POST(`${OPERATOR}/uploads`, { body: part, signal }));

export const importFile = (
  { company, campaignId }: DoNotCallList,
  request: { uploadId: string; format: ListFormat; title?: string; dryRun?: boolean },
) =>
  company
    ? body(api.POST(`${COMPANY}/files`, { params: ofCompany(company), body: { campaignId, ...request } }))
    : body(api.POST(`${OPERATOR}/files`, { body: request }));

export function undoFile({ company, campaignId }: DoNotCallList, file: string) {
  const params = { path: { company_id: company, file_id: file } };
  return company
    ? body(api.POST(`${COMPANY}/files/{file_id}/undo`, { params, body: { campaignId } }))
    : body(api.POST(`${OPERATOR}/files/{file_id}/undo`, { params, body: {} }));
}
