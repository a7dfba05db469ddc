/** The `{variables}` of canned replies, and the `#word` that searches for one. */

const VARIABLE = /(\{[\p{L}\d_][\p{L}\d_ ]*\})/u;

/** A text in pieces: the odd ones are variables, with their braces. */
export const piecesOf = (text: string): string[] => text.split(VARIABLE);

/** `{refund_date}` as “refund date”. */
export const nameOf = (variable: string): string => variable.slice(1, -1).replaceAll('_', ' ');

/** Fills in the variables that have a value, and names the others. A value is never read as a variable. */
export function fill(text: string, values: Record<string, string>): { text: string; unfilled: string[] } {
  const known = new Map(Object.entries(values).map(([name, value]) => [`{${name}}`, value]));
  const pieces = piecesOf(text);
  const unfilled = pieces.filter((it, index) => index % 2 === 1 && !known.get(it));
  return { text: pieces.map((it) => known.get(it) || it).join(''), unfilled: [...new Set(unfilled)] };
}

/** The word after a `#` that ends at the caret. */
export const searchBefore = (text: string, caret: number): string | undefined =>
  /(?:^|\s)#(\p{L}[\p{L}\d_-]*|)$/u.exec(text.slice(0, caret))?.[1];
