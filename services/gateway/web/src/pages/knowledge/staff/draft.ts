/** The editor's fields, and the version that they make. */

import { fromAbsolute, parseDateTime } from '@internationalized/date';

import type { Properties } from '../../../api/knowledge/articles';

export interface Draft extends Pick<Properties, 'news'> {
  title: string;
  language: string;
  keywords: string;
  body: string;
  /** In the view's zone, as `2026-12-31T09:30`; empty for none. */
  publishAt: string;
  expiresAt: string;
}

export const NEWS_TERMS = { queueIds: [], confirmWithinMs: '86400000', important: false, confirmAgain: false };

const localOf = (ms: string | undefined, zone: string) =>
  ms ? fromAbsolute(Number(ms), zone).toString().slice(0, 16) : '';

/** `confirmAgain` voids the receipts when its version is published, so only the successor of an unpublished one inherits it. */
const inheritedTerms = ({ news }: Properties, unpublished = false) =>
  news && { ...news, confirmAgain: unpublished && news.confirmAgain };

export function draftOf(from: Properties, body: string, zone: string, state = ''): Draft {
  const { title = '', language = '', keywords = '' } = from;
  const [publishAt, expiresAt] = [localOf(from.publishAtMs, zone), localOf(from.expiresAtMs, zone)];
  return {
    title,
    language,
    keywords,
    body,
    publishAt,
    expiresAt,
    news: inheritedTerms(from, /PENDING|REJECTED|SCHEDULED/.test(state)),
  };
}

export function propertiesOf(draft: Draft, from: Properties, zone: string): Properties {
  const { title, language, keywords, news } = draft;
  // An untouched time keeps its seconds, or an unchanged article would get a new version.
  const msOf = (local: string, before: string | undefined) =>
    local === localOf(before, zone) ? before : (local && String(+parseDateTime(local).toDate(zone))) || undefined;
  const [publishAtMs, expiresAtMs] = [msOf(draft.publishAt, from.publishAtMs), msOf(draft.expiresAt, from.expiresAtMs)];
  return { title: title.trim(), language, keywords, publishAtMs, expiresAtMs, news };
}

/** The version that archives an article, or restores it. Archiving does not wait for a time of publication. */
export const toggleArchived = (from: Properties): Properties => ({
  ...from,
  archived: !from.archived,
  publishAtMs: from.archived ? from.publishAtMs : undefined,
  news: inheritedTerms(from),
});

/** In the largest unit that divides it. */
export function spanText(ms: string, locale: string): string {
  const minutes = Number(ms) / 60_000;
  const [unit, size] = minutes % 60 || !minutes ? ['minute', 1] : minutes % 1440 ? ['hour', 60] : ['day', 1440];
  return new Intl.NumberFormat(locale, { style: 'unit', unit, unitDisplay: 'long' }).format(minutes / size);
}
