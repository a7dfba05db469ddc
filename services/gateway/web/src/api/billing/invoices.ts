/** Issued invoices and credit notes, and what the running month would be. */

import { infiniteQueryOptions, queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import { fileLanguage, save } from '../files';
import { unlessAbsent } from '../problem';
import type { components } from '../schema';

type Schemas = components['schemas'];
export type Issued = Schemas['trunkline.billing.v1.Invoice'];
export type VatSum = Schemas['trunkline.billing.v1.VatSum'];

const QUIET_MS = 60_000;
/** Billing adds up a whole month for each answer. */
const RUNNING_MS = 20_000;
const PAGE_SIZE = 1000;
/** More rows than a reader looks at in one go. */
const ITEMS_PAGE = 2000;

/** All documents of a company without their lines, the newest first. */
export const documentsQuery = (company: string) =>
  queryOptions({
    queryKey: ['documents', company],
    queryFn: async ({ signal }) => {
      const all: Issued[] = [];
      let pageToken = '';
      do {
        const params = { path: { company_id: company }, query: { pageSize: PAGE_SIZE, pageToken } };
        const page = await body(api.GET('/v1/companies/{company_id}/invoices', { params, signal }));
        all.push(...page.invoices);
        pageToken = page.nextPageToken;
      } while (pageToken);
      return all;
    },
    refetchInterval: unlessAbsent(QUIET_MS),
    staleTime: RUNNING_MS,
  });

/** One document with its lines. It never changes, except for what has become of it. */
export const documentQuery = (company: string, id: string, language: string) =>
  queryOptions({
    queryKey: ['document', company, id, language],
    queryFn: async ({ signal }) => {
      const params = { path: { company_id: company, invoice_id: id }, query: { language } };
      const { invoice } = await body(api.GET('/v1/companies/{company_id}/invoices/{invoice_id}', { params, signal }));
      if (!invoice) throw new Error('the gateway gave no invoice');
      return invoice;
    },
    enabled: id !== '',
    staleTime: RUNNING_MS,
  });

/** What the invoice of a month would be, with its VAT. */
export const previewQuery = (company: string, month: string, language: string) =>
  queryOptions({
    queryKey: ['preview', company, month, language],
    queryFn: ({ signal }) => {
      const params = { path: { company_id: company }, query: { month, language } };
      return body(api.GET('/v1/companies/{company_id}/invoices/preview', { params, signal }));
    },
    // Without a seller or an address there is no VAT yet, and the page does without.
    retry: false,
    refetchInterval: ({ state }) => (state.error ? false : RUNNING_MS),
  });

/** The items of a line, the oldest first, page by page. */
export const lineItemsQuery = (company: string, month: string, lineId: string) =>
  infiniteQueryOptions({
    queryKey: ['line', company, month, lineId],
    queryFn: ({ signal, pageParam }) => {
      const query = { month, lineId, pageSize: ITEMS_PAGE, pageToken: pageParam };
      return body(
        api.GET('/v1/companies/{company_id}/items', { params: { path: { company_id: company }, query }, signal }),
      );
    },
    initialPageParam: '',
    getNextPageParam: (page) => page.nextPageToken || undefined,
    // A line of one page grows before the reader's eyes.
    refetchInterval: ({ state }) => (state.data?.pages[0]?.nextPageToken ? false : RUNNING_MS),
  });

/** The forms of a document, with the ending that each has. */
export const FORMS = { PDF: 'pdf', ACT: 'pdf', UBL: 'xml', CSV: 'csv', ITEMS: 'xlsx' } as const;
export type Form = keyof typeof FORMS;

const itemsWorkbook = () => ({ format: 'INVOICE_FORMAT_ITEMS_XLSX_TRANSLATED', language: fileLanguage() });

/** Without a language, the file is the one that was issued. */
export function saveDocument(company: string, of: Issued, form: Form, language: string): Promise<void> {
  const [owner, id] = [company, of.invoiceId].map(encodeURIComponent);
  const query = new URLSearchParams(
    form === 'ITEMS' ? itemsWorkbook() : { format: `INVOICE_FORMAT_${form}`, language },
  );
  const name = `${of.number}${form === 'ITEMS' ? '-items' : ''}${language && `-${language}`}.${FORMS[form]}`;
  return save(`/v1/companies/${owner}/invoices/${id}/file?${query}`, name);
}

/** The items of a month that has no invoice yet. */
export function saveRunningItems(company: string, month: string, title: string): Promise<void> {
  const query = new URLSearchParams({ ...itemsWorkbook(), month });
  return save(
    `/v1/companies/${encodeURIComponent(company)}/invoices/preview/file?${query}`,
    `${month}-items.xlsx`,
    title,
  );
}
