/** The one order of names, and the one way to search them. `text.test.ts` fails on code that has its own. */

const collators: Record<string, Intl.Collator> = {};

/** By the alphabet of the portal's language, with “Team 2” before “Team 10”. */
export function compareNames(one: string, other: string): number {
  const language = globalThis.document?.documentElement.lang || 'en';
  return (collators[language] ??= new Intl.Collator(language, { numeric: true })).compare(one, other);
}

export const sortedByName = <T>(rows: readonly T[], nameOf: (row: T) => string): T[] =>
  rows.toSorted((one, other) => compareNames(nameOf(one), nameOf(other)));

/** A text in lower case, with е for ё and spaces for hyphens. */
export const searchKey = (text: string): string =>
  text.normalize().toLowerCase().replaceAll('ё', 'е').replaceAll('-', ' ');

/** Returns a test for texts that contain every word of the query. Every text passes an empty query. */
export function matcher(query: string): (text: string) => boolean {
  const words = searchKey(query).match(/\S+/g) ?? [];
  return (text) => words.every((it) => searchKey(text).includes(it));
}
