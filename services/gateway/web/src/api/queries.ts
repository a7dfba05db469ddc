/** What the pages ask the gateway, with how often they ask again. */

import { queryOptions } from '@tanstack/react-query';

import { api, body } from './client';
import type { components } from './schema';

type Schemas = components['schemas'];
export type Contact = Schemas['trunkline.reporting.v1.ContactRecord'];
export type Callback = Schemas['trunkline.reporting.v1.Callback'];
export type Fact = Schemas['trunkline.reporting.v1.FactLine'];
export type LiveBoard = Schemas['trunkline.reporting.v1.GetLiveBoardResponse'];
export type Invoice = Schemas['trunkline.billing.v1.GetRunningInvoiceResponse'];
export type InvoiceLine = Schemas['trunkline.billing.v1.InvoiceLine'];
export type Item = Schemas['trunkline.billing.v1.RatedItem'];
export type WaitingContact = Schemas['trunkline.routing.v1.WaitingContact'];
export type Explanation = Schemas['trunkline.routing.v1.ExplainContactResponse'];

const LIVE_MS = 1000;
const RUNNING_MS = 5000;
/** Billing adds up a whole month for each answer. */
const BILLING_MS = 20_000;
const ITEMS_PAGE = 5000;

export const liveQuery = (company: string) =>
  queryOptions({
    queryKey: ['live', company],
    queryFn: ({ signal }) =>
      body(api.GET('/v1/companies/{company_id}/live', { params: { path: { company_id: company } }, signal })),
    refetchInterval: LIVE_MS,
  });

export const callbacksQuery = (company: string) =>
  queryOptions({
    queryKey: ['callbacks', company],
    queryFn: ({ signal }) =>
      body(api.GET('/v1/companies/{company_id}/callbacks', { params: { path: { company_id: company } }, signal })),
    refetchInterval: RUNNING_MS,
  });

export const contactQuery = (company: string, contact: string) =>
  queryOptions({
    queryKey: ['contact', company, contact],
    queryFn: ({ signal }) => {
      const params = { path: { company_id: company, contact_id: contact } };
      return body(api.GET('/v1/companies/{company_id}/contacts/{contact_id}', { params, signal }));
    },
    // A story goes on while the contact lasts, and its price comes a moment after its end.
    refetchInterval: ({ state }) => (state.data?.contact?.endedAtMs === '0' ? LIVE_MS : false),
  });

/** The invoice of a month, `YYYY-MM`; of the one that runs when empty. */
export const invoiceQuery = (company: string, month: string, language: string) =>
  queryOptions({
    queryKey: ['invoice', company, month, language],
    queryFn: ({ signal }) => {
      const params = { path: { company_id: company }, query: { month, language } };
      return body(api.GET('/v1/companies/{company_id}/invoices/running', { params, signal }));
    },
    refetchInterval: BILLING_MS,
    staleTime: RUNNING_MS,
  });

/** The items of a line or a contact, however many pages they fill. */
export const itemsQuery = (
  company: string,
  of: { month: string; lineId?: string; contactId?: string; itemId?: string },
) =>
  queryOptions({
    queryKey: ['items', company, of],
    queryFn: async ({ signal }) => {
      const items: Item[] = [];
      let pageToken = '';
      do {
        const params = { path: { company_id: company }, query: { ...of, pageSize: ITEMS_PAGE, pageToken } };
        const page = await body(api.GET('/v1/companies/{company_id}/items', { params, signal }));
        items.push(...page.items);
        pageToken = page.nextPageToken;
      } while (pageToken);
      return { items };
    },
    refetchInterval: ({ state }) => (state.data && state.data.items.length > ITEMS_PAGE ? false : BILLING_MS),
  });

/** The queues with their waiting contacts, which the stream of queues leaves out. */
export const queuesQuery = (company: string) =>
  queryOptions({
    queryKey: ['queues', company],
    queryFn: ({ signal }) => body(api.GET('/v1/queues', { params: { query: { companyId: company } }, signal })),
    refetchInterval: LIVE_MS,
  });

export const explainQuery = (contact: string) =>
  queryOptions({
    queryKey: ['explain', contact],
    queryFn: ({ signal }) =>
      body(api.GET('/v1/contacts/{contact_id}/explain', { params: { path: { contact_id: contact } }, signal })),
    refetchInterval: 2 * LIVE_MS,
  });
