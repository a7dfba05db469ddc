/** Sites: the operator lists their names, and an agent may have one that the list lacks. */

import { wordsOf } from '../../../format/ids';
import { searchKey } from '../../../format/text';
import { slug, textOf, unused, type Fields, type Item } from '../changes/edits';

/** The ids of the listed sites and of those that agents have, each once. */
export const siteIds = (listed: Fields[], agents: Item[]): string[] =>
  [...new Set([...listed.map((it) => textOf(it.id)), ...agents.map((it) => textOf(it.value.site))])].filter(Boolean);

/** The site of a typed name, and the entry to add to the list unless the name is known. */
export function siteOf(name: string, listed: Fields[], agents: Item[]): { id: string; entry?: Fields } {
  const names = new Map(listed.map((it) => [textOf(it.id), textOf(it.name)]));
  const known = siteIds(listed, agents).find((id) => searchKey(names.get(id) ?? wordsOf(id)) === searchKey(name));
  if (known) return { id: known };
  // An unlisted site with this id gets the name: its id was made from it.
  const id = unused(`sit_${slug(name) || 'site'}`, (it) => names.has(it));
  return { id, entry: { id, name } };
}
