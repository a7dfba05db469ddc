/** Has the browser save a text as a file. */
export function download(name: string, text: string): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([text]));
  link.download = name;
  link.click();
  // The browser has begun to save by then.
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}

/** A cell that a spreadsheet does not take for a formula. */
const cell = (text: string) => `"${text.replace(/^[=+\-@\t\r]/, "'$&").replaceAll('"', '""')}"`;

/** A Russian spreadsheet has decimal commas, and does not split a line at them. */
const localSeparator = (): string => (document.documentElement.lang === 'ru' ? ';' : ',');

/** Rows as CSV, with the byte-order mark by which Excel knows UTF-8. */
export const csv = (rows: string[][], separator: string = localSeparator()): string =>
  `\uFEFF${rows.map((row) => `${row.map(cell).join(separator)}\r\n`).join('')}`;
