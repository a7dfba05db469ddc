/** A company's contracts, in every version. */

import { queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import type { components } from '../schema';

type Schemas = components['schemas'];
export type Contracts = Schemas['trunkline.agreements.v1.ListContractsResponse'];
export type ContractVersion = Contracts['versions'][number];
export type Tariff = Schemas['trunkline.directory.v1.Tariff'];
export type Price = Schemas['trunkline.directory.v1.Price'];
export type Surcharge = Schemas['trunkline.directory.v1.Surcharge'];

export const contractsQuery = (company: string) =>
  queryOptions({
    queryKey: ['contracts', company],
    queryFn: ({ signal }) =>
      body(api.GET('/v1/companies/{company_id}/contracts', { params: { path: { company_id: company } }, signal })),
    staleTime: 60_000,
  });
