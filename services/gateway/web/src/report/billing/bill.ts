/** An invoice as the pages show it: issued, or as the running month would have it. */

import type { Issued, VatSum } from '../../api/billing/invoices';
import type { Invoice, InvoiceLine } from '../../api/queries';

export interface Bill {
  month: string;
  currency: string;
  lines: InvoiceLine[];
  netMicros: string;
  /** None while no VAT is known. */
  vat: VatSum[];
  /** What is to pay; empty while no VAT is known. */
  totalMicros: string;
  /** The document; `null` while the month runs. */
  issued: Issued | null;
}

export const ofDocument = (issued: Issued): Bill => ({ ...issued, issued });

/** The running month. The preview's VAT is shown when it is of the same sum. */
export function ofRunning(running: Invoice, preview: Issued | undefined): Bill {
  // Without a category nobody has said yet how the company is taxed.
  const taxed = preview?.vat.length && preview.vat.every((it) => it.category);
  const same = taxed && preview.netMicros === running.totalMicros ? preview : null;
  return {
    month: running.month,
    currency: running.currency,
    lines: running.lines,
    netMicros: running.totalMicros,
    vat: same?.vat ?? [],
    totalMicros: same?.totalMicros ?? '',
    issued: null,
  };
}

/** Whether a line stands for a service credit whose month has no published figures yet. Its zero is no amount. */
export const undecided = (line: InvoiceLine): boolean =>
  /_(CREDIT|BONUS)$/.test(line.kind) && line.amountMicros === '0' && !line.details?.serviceCredit;

export const isCredit = (of: Issued): boolean => of.kind === 'INVOICE_KIND_CREDIT_NOTE';

/** Whether it is an invoice that was not cancelled. */
export const stands = (of: Issued): boolean => !isCredit(of) && of.state !== 'INVOICE_STATE_CANCELLED';

/**
 * The document that an address names: by its id, or the invoice that stands for a month. Empty when the month is not invoiced,
 * or when its invoice was taken back.
 */
export function documentOf(asked: string, all: Issued[]): string {
  if (asked.startsWith('inv_')) return asked;
  return all.find((it) => it.month === asked && stands(it))?.invoiceId ?? '';
}

/** Whether the company can still object to a line: it is a charge, of the running month or of an invoice that stands. */
export const disputable = ({ issued }: Bill, line: InvoiceLine): boolean =>
  BigInt(line.amountMicros) > 0n && (!issued || stands(issued));
