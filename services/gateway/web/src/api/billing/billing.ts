/** What the operator does with invoices. */

import { keepPreviousData, queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import type { components } from '../schema';

export type LineCredit = components['schemas']['trunkline.billing.v1.LineCredit'];

const QUIET_MS = 30_000;

/** One month's documents of all clients, with every open dispute and what is owed. */
export const overviewQuery = (month: string) =>
  queryOptions({
    queryKey: ['billing', month],
    queryFn: ({ signal }) => body(api.GET('/v1/billing/overview', { params: { query: { month } }, signal })),
    refetchInterval: QUIET_MS,
    placeholderData: keepPreviousData,
  });

const invoice = (company: string, id: string) => ({ path: { company_id: company, invoice_id: id } });

/** Asked again, it answers with the invoice that the month already has. */
export const issueInvoice = (company: string, month: string, withoutFigures: boolean) =>
  body(
    api.POST('/v1/billing/{company_id}/invoices', {
      params: { path: { company_id: company } },
      body: { month, withoutFigures },
    }),
  );

export const cancelInvoice = (company: string, id: string, reason: string) =>
  body(
    api.POST('/v1/billing/{company_id}/invoices/{invoice_id}:cancel', {
      params: invoice(company, id),
      body: { reason },
    }),
  );

/** A request that is repeated with the same key makes one credit note. */
export const creditInvoice = (
  company: string,
  id: string,
  credit: { credits: LineCredit[]; reason: string; requestKey: string },
) =>
  body(
    api.POST('/v1/billing/{company_id}/invoices/{invoice_id}:credit', { params: invoice(company, id), body: credit }),
  );

export const markPaid = (
  company: string,
  id: string,
  payment: { paidOn: string; reference: string } | { unpaid: true },
) =>
  body(
    api.POST('/v1/billing/{company_id}/invoices/{invoice_id}:markPaid', {
      params: invoice(company, id),
      body: payment,
    }),
  );
