/** The names of what has none of its own in the document, or is only a part of another definition. */

import { isFields, textOf, partsOf, type Fields, type Item, type Json } from './edits';

/** A contract is called after its client, and after what it prices when the client has several. Without a client's name, only the latter. */
export function contractTitle(
  of: Pick<Item, 'key' | 'companyId' | 'value'>,
  client: string,
  all: Item[],
  unit: (word: string) => string,
): string {
  const [id] = of.key.split('/');
  if (!all.some((it) => it.companyId === of.companyId && it.value.id !== id)) return client;
  const priced = [...partsOf(of.value.prices), ...partsOf(of.value.fees)].map((it) => textOf(it.name));
  const what = [of.value.unit ? unit(textOf(of.value.unit)) : '', ...priced].filter(Boolean).join(', ');
  return what && client ? `${client} (${what})` : what || client;
}

/** A trunk has no name, and is known by its carrier's address. */
export const partTitle = (part: Fields): string => textOf(part.name) || textOf(part.title) || textOf(part.address);

/** The names of the parts that have ids, such as sites, sellers, trunks and campaigns. Pending names replace saved ones. */
export function partNames(owners: Item[]): Map<string, string> {
  const names = new Map<string, string>();
  const visit = (value: Json | undefined) => {
    if (Array.isArray(value)) value.forEach(visit);
    if (!isFields(value)) return;
    if (value.id && partTitle(value)) names.set(textOf(value.id), partTitle(value));
    Object.values(value).forEach(visit);
  };
  for (const { saved, value } of owners) visit([saved ?? {}, value]);
  return names;
}
