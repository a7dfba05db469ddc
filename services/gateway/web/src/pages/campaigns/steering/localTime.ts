/** The time of an instant in a zone, with its day unless that is today there. */
export function localTime(atMs: number | string, nowMs: number | string, timeZone: string, locale: string): string {
  const [at, now] = [new Date(Number(atMs)), new Date(Number(nowMs))];
  try {
    const today = at.toLocaleDateString(locale, { timeZone }) === now.toLocaleDateString(locale, { timeZone });
    const day = today ? {} : ({ day: 'numeric', month: 'short' } as const);
    return at.toLocaleString(locale, { timeZone, hour: '2-digit', minute: '2-digit', ...day });
  } catch {
    // The server's time zone database can be newer than the browser's.
    return '–';
  }
}
