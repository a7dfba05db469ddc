/** Reads the query of an address. */

export type Search = Record<string, unknown>;

/** The text of a value, if it is one. The router reads numbers as such. */
const text = (value: unknown): string | undefined =>
  typeof value === 'string' || typeof value === 'number' ? String(value) || undefined : undefined;

/** The named values of an address. All are named, because the router keeps raw what it is not told of. */
export function values<K extends string>(...names: K[]): (search: Search) => { [name in K]?: string } {
  return (search) => Object.fromEntries(names.map((name) => [name, text(search[name])])) as { [name in K]?: string };
}
