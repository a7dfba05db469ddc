/** How the rows of a reconciliation are written. Times keep their milliseconds, so that a column adds up as shown. */

import type { Row, Section, Statement } from '../../../api/billing/reconciliation';
import { duration } from '../../../format/duration';

/** `1:04:06.250`. `mark` is the language's decimal mark. */
export function exactDuration(ms: number, mark: string): string {
  const size = Math.abs(ms);
  return `${duration(size)}${mark}${String(size % 1000).padStart(3, '0')}`;
}

/** The sign before a quantity. A step between `counted` and `billed` always has one. */
export function sign(quantity: number, step: boolean): string {
  if (quantity < 0) return '−';
  return step && quantity > 0 ? '+' : '';
}

/** Whether a row of a section is a step on the way, and neither its start nor its result. */
export const isStep = (row: Row): boolean => row.kind !== 'counted' && row.kind !== 'billed';

/** A row with its section, which the report's totals lack. */
export function findRow(statement: Statement, id: string | undefined): { row: Row; section?: Section } | undefined {
  const total = statement.report.find((it) => it.row === id);
  if (total) return { row: total };
  for (const section of statement.sections) {
    const row = section.rows.find((it) => it.row === id);
    if (row) return { row, section };
  }
  return undefined;
}

/** Whether the quantities of a row are times. */
export const isTimed = (row: Row, section?: Section): boolean => section?.timed ?? row.kind !== 'handled';
