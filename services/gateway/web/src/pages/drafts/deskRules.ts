/** When the desk reads a summary, and how it joins the note. */

import { notInstalled, passing } from '../../api/problem';
import type { Summary } from '../../api/quality/drafts';

const WAITING_MS = 1500;
const SLOW_MS = 10_000;
/** Quality learns of a contact a moment after the desk, so this many reads follow each other quickly. */
const LAG_READ_COUNT = 8;

interface ReadState {
  data?: Pick<Summary, 'state' | 'failure' | 'outdated'> | null;
  error: unknown;
  dataUpdateCount: number;
  errorUpdateCount: number;
}

/** The pause before the next read. `live` says that the thread can still get messages. */
export function pollMs({ data, error, dataUpdateCount, errorUpdateCount }: ReadState, live: boolean): number | false {
  const lagMs = dataUpdateCount + errorUpdateCount < LAG_READ_COUNT ? WAITING_MS : SLOW_MS;
  if (error) return passing(error) ? !notInstalled(error) && SLOW_MS : lagMs;
  if (data?.state === 'DRAFT_STATE_WAITING') return WAITING_MS;
  if (data?.state === 'DRAFT_STATE_READY') return live && !data.outdated && SLOW_MS;
  return data?.failure === 'DRAFT_FAILURE_NO_TEXT' && lagMs;
}

export const withSummary = (note: string, summary: string): string =>
  [note.trimEnd(), summary.trim()].filter(Boolean).join('\n');

/** Tells two summaries apart, so that the tab need not store their text. */
export const checksum = (text: string): number =>
  [...text].reduce((sum, it) => (Math.imul(sum, 31) + it.codePointAt(0)!) | 0, 0);
