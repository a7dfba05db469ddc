/** The values of a configuration document. */

export type Json = string | number | boolean | null | Json[] | Fields;
/** The keys of a definition, as the operator's document has them. */
export interface Fields {
  [key: string]: Json | undefined;
}

export const isFields = (value: Json | undefined): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
export const textOf = (value: Json | undefined): string =>
  typeof value === 'string' || typeof value === 'number' ? String(value) : '';
export const textsOf = (value: Json | undefined): string[] => (Array.isArray(value) ? value.map(textOf) : []);
export const partOf = (value: Json | undefined): Fields => (isFields(value) ? value : {});
export const partsOf = (value: Json | undefined): Fields[] => (Array.isArray(value) ? value.filter(isFields) : []);

/** Equality of JSON values. A missing key equals null, and the order of keys means nothing. */
export function same(one: Json | undefined, other: Json | undefined): boolean {
  if (Array.isArray(one) && Array.isArray(other))
    return one.length === other.length && one.every((it, at) => same(it, other[at]));
  if (isFields(one) && isFields(other))
    return Object.keys({ ...one, ...other }).every((key) => same(one[key], other[key]));
  return (one ?? null) === (other ?? null);
}
