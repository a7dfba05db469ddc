/** The document's small languages: spans of time, weekly hours, and skill conditions. */

const UNITS = { d: 86_400_000, h: 3_600_000, m: 60_000, s: 1000, ms: 1 };
export const WEEKDAYS = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'];

/** `1m30s` in milliseconds; undefined for any other text. */
export function msOfSpan(text: string): number | undefined {
  if (!/^(\d+(ms|[dhms]))+$/.test(text)) return undefined;
  const parts = [...text.matchAll(/(\d+)(ms|[dhms])/g)];
  return parts.reduce((sum, [, count, unit]) => sum + Number(count) * UNITS[unit as keyof typeof UNITS], 0);
}

/** A span as the server prints it, so that an unchanged one compares equal. */
export function spanOf(ms: number): string {
  if (ms > UNITS.d && ms % UNITS.d === 0) return `${ms / UNITS.d}d`;
  let [text, rest] = ['', Math.round(ms)];
  for (const [unit, width] of Object.entries(UNITS).slice(1)) {
    if (rest >= width) text += `${Math.floor(rest / width)}${unit}`;
    rest %= width;
  }
  return text || '0s';
}

/** The words of a wait in the document. A message has a language's own, in the same order. */
const WAIT_WORDS = ['d', 'h', 'm', 's', 'ms', 'never'];

/** `1h30m` as `1ч30мин`. */
export const showWait = (text: string, words: string[]): string =>
  text.replaceAll(/[a-z]+/g, (it) => words[WAIT_WORDS.indexOf(it)] ?? it);

/** `1 ч 30 мин.` as `1h30m`. An unknown word stays, for the server to refuse. */
export const readWait = (text: string, words: string[]): string =>
  text.replaceAll(/\s*(\p{L}+)\.?\s*/gu, (all, it: string) => WAIT_WORDS[words.indexOf(it.toLowerCase())] ?? all);

/** The days of `mon-wed,fri` or `daily`, 0 for Monday. */
export function daysOf(text: string): number[] {
  if (text === 'daily') return [...WEEKDAYS.keys()];
  return text.split(',').flatMap((part) => {
    const [first = -1, last = first] = part.split('-').map((it) => WEEKDAYS.indexOf(it));
    return [...WEEKDAYS.keys()].filter((day) => day >= first && day <= last);
  });
}

export function daysText(days: number[]): string {
  if (days.length === 7) return 'daily';
  const firsts = days.filter((it) => !days.includes(it - 1)).toSorted();
  const lasts = days.filter((it) => !days.includes(it + 1)).toSorted();
  return firsts
    .map((first, at) => [...new Set([first, lasts[at] ?? first])].map((it) => WEEKDAYS[it]).join('-'))
    .join(',');
}

export const minutesOf = (clock: string): number => Number(clock.slice(0, 2)) * 60 + Number(clock.slice(3));

/** An agent's level in each skill. */
export const levelsOf = (skills: string[]): Map<string, number> =>
  new Map(skills.map((it) => it.split(' ')).map(([id = '', level = '10']) => [id, Number(level)]));

/** Whether levels meet a clause such as `skl_a >= 5 or not skl_b`. It serves counts on screen; routing has its own. */
export function clauseTest(clause: string): (levels: Map<string, number>) => boolean {
  const conditions = clause.split(' or ').map((text) => {
    const [, not, id = '', least, from, to] = /^(not )?(\S+)(?: >= (\d+)| (\d+)-(\d+))?$/.exec(text) ?? [];
    return { negated: Boolean(not), id, min: Number(least ?? from ?? 1), max: Number(to ?? 10) };
  });
  return (levels) =>
    conditions.some(({ negated, id, min, max }) => {
      const level = levels.get(id) ?? 0;
      return (level >= min && level <= max) !== negated;
    });
}
