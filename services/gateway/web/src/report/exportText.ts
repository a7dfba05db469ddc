/** Exports in the reader's words. */

import type { MessageId } from '../i18n/languages';

export const KINDS = ['contacts', 'intervals', 'company_intervals', 'timesheets', 'terms', 'answers'] as const;
export const FORMATS = ['xlsx', 'csv', 'csv_spreadsheet', 'parquet'] as const;
export const EVERY = ['day', 'week', 'month'] as const;

const WORDS: Record<string, MessageId> = {
  contacts: 'exports.contacts',
  intervals: 'exports.intervals',
  company_intervals: 'exports.companyIntervals',
  timesheets: 'exports.timesheets',
  terms: 'exports.terms',
  answers: 'exports.answers',
  day: 'exports.day',
  week: 'exports.week',
  month: 'exports.month',
  xlsx: 'exports.xlsx',
  csv: 'exports.csv',
  csv_spreadsheet: 'exports.csvSpreadsheet',
  parquet: 'exports.parquet',
};

/** A word of the interface as a message; itself when the portal does not know it. */
export const wordOf = (t: (id: MessageId) => string, word: string): string => {
  const id = WORDS[word];
  return id ? t(id) : word;
};
