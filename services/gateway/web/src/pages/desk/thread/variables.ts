/** The `{variables}` that a canned reply leaves to the agent, and the `#word` that searches for a canned reply. */

import { matcher, searchKey } from '../../../format/text';

const VARIABLE = /(\{[\p{L}\d_][\p{L}\d_ ]*\})/u;

/** A text in pieces: the odd ones are variables, with their braces. */
export const piecesOf = (text: string): string[] => text.split(VARIABLE);

export const variablesIn = (text: string): string[] => [...new Set(piecesOf(text).filter((_, index) => index % 2))];

/** `{refund_date}` as “refund date”. */
export const nameOf = (variable: string): string => variable.slice(1, -1).replaceAll('_', ' ');

/** The word after a `#` that ends at the caret. A number, as of an order, is no search. */
export const searchBefore = (text: string, caret: number): string | undefined =>
  /(?:^|\s)#(\p{L}[\p{L}\d_-]*|)$/u.exec(text.slice(0, caret))?.[1];

/** The replies that have every word of the search. A match of the shortcut comes first, then one of the title. */
export function matching<T extends { shortcut: string; title: string; text: string }>(all: T[], search: string): T[] {
  const [has, typed] = [matcher(search), searchKey(search.trim())];
  const rank = (it: T) => (typed && searchKey(it.shortcut) === typed ? 0 : has(it.title) ? 1 : 2);
  return all
    .filter((it) => has(`${it.shortcut} ${it.title} ${it.text}`))
    .toSorted((one, other) => rank(one) - rank(other));
}
