/** The placeholders of a script, such as `{{lead.city}}`. */

/** The values by their names. Those of a lead begin with `lead.`, and are in lower case. */
export type Values = ReadonlyMap<string, string>;

/** A placeholder without a value becomes `empty`. One that the script cannot have stays as it is typed. */
export function fill(text: string, values: Values, empty = '…'): string {
  return text.replaceAll(/\{\{([^{}]*)\}\}/g, (whole, inner: string) => {
    const name = inner.trim();
    if (name.startsWith('lead.')) return values.get(name.toLowerCase()) || empty;
    return values.has(name) ? values.get(name) || empty : whole;
  });
}
