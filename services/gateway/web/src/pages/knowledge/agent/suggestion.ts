const SOURCES = ['reason', 'message', 'subject', 'queue'] as const;
const LENGTH_MAX = 2000;

export type Topics = Partial<Record<(typeof SOURCES)[number], string>>;

/** The most specific text that tells what a contact is about. */
export function suggestionOf(topics: Topics): { source: keyof Topics; query: string } | undefined {
  // A reason is a path, and `other` says nothing.
  const texts = { ...topics, reason: topics.reason === 'other' ? '' : topics.reason?.replaceAll('/', ' / ') };
  const source = SOURCES.find((it) => texts[it]?.trim());
  // By code points: the server refuses half of a surrogate pair.
  return source && { source, query: [...(texts[source] ?? '').trim()].slice(0, LENGTH_MAX).join('') };
}
