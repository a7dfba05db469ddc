/** An id for a new row. It is random: with the id of a removed row, a new one would inherit its rosters or its agents. */
export const newId = (prefix: string): string =>
  `${prefix}_${[...crypto.getRandomValues(new Uint32Array(2))].map((it) => it.toString(36)).join('')}`;
