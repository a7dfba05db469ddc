/** E-mail addresses, as they are typed or pasted. */

const ADDRESS = /^[^\s@<>()[\]\\,;:".]+(\.[^\s@<>()[\]\\,;:".]+)*@([\p{L}\d-]+\.)+[\p{L}\d-]+$/u;
const ENTRY = /(?:"[^"]*"|[^,;\n\t<])*(?:<[^<>,;\n]*>?)?[,;\n\t]?/g;

export const includesAddress = (all: string[], address: string): boolean =>
  all.some((it) => it.toLowerCase() === address.toLowerCase());

export const distinct = (all: string[]): string[] => all.filter((it, at) => !includesAddress(all.slice(0, at), it));

/** Reads a list such as `a@b.example; Name <c@d.example>`. `invalid` has the entries that are no address, as they were written. */
export function parseAddresses(text: string): { valid: string[]; invalid: string[] } {
  const [valid, invalid]: [string[], string[]] = [[], []];
  const entries = text.match(ENTRY) ?? [];
  for (const [index, written] of entries.entries()) {
    const entry = written.replace(/[,;]$/, '').trim();
    // Outlook does not quote the comma in `Marsh, Helen <…>`.
    const surname = /^[^@<]*,$/.test(written) && /^\s*[^\s@<"][^@<]*</.test(entries[index + 1] ?? '');
    if (!entry || surname) continue;
    const [, name = '', bracketed] = /^(.*)<(.*)>$/s.exec(entry) ?? [];
    // Only a space may stand between a bare address and the next entry.
    const before = name
      .replace(/"[^"]*"/g, '')
      .split(/\s+/)
      .filter((it) => ADDRESS.test(it));
    const found = (bracketed === undefined ? entry.split(/\s+/) : [...before, bracketed.trim()]).map((it) =>
      it.replace(/^mailto:/i, ''),
    );
    if (found.every((it) => ADDRESS.test(it))) valid.push(...found);
    else invalid.push(entry);
  }
  return { valid: distinct(valid), invalid };
}
