/** Translates the server's English messages by the format strings that made them (ADR 0087). */

/** Russian templates by English format string. `null` marks a string that the portal never shows. */
export type Catalogue = Record<string, string | null>;

interface Entry {
  /** The text before, between and after the arguments. */
  literals: string[];
  literalLength: number;
  template: string;
}

interface Translation {
  text: string;
  /** How many characters of the message the catalogue explains. The reading with the most wins. */
  matchedLength: number;
}

/** `{0}` as it is, `{0*}` translated in turn, `{0=}` as it is with its commas, `{0|файл|файла|файлов}` the form for that number. */
export const ARGUMENT = /\{(\d+)([*=])?(?:\|([^}]*))?\}/g;

const QUOTED = /`[^`]*`|"[^"]*"|«[^»]*»|“[^”]*”/g;
/** Where the server joins messages. */
const SEPARATOR = /[;:,.] | → |\n/g;

/** An entry with fewer characters, such as `{0} of {1}`, also fits sentences that it did not make. */
const DISTINCT_LENGTH_MIN = 12;
/** The readings of a message grow with the cube of its parts, so a message with more is halved first. */
const JOINT_COUNT_MAX = 24;
const MESSAGE_LENGTH_MAX = 8000;
const READING_COUNT_MAX = 20_000;
const CACHED_COUNT_MAX = 2000;

/** A duration as the document writes it: `1h30m`. */
const DURATION = /^(\d+(ms|[dhms]))+$/;
const UNITS: Record<string, string> = { d: 'дн.', h: 'ч', m: 'мин', s: 'с', ms: 'мс' };
const duration = (text: string): string => text.replaceAll(/[a-z]+/g, (unit) => ` ${UNITS[unit]} `).trim();

const plurals = new Intl.PluralRules('ru');

/** What the catalogue does not know, such as a mail server's answer, stays as it is. */
export function translator(catalogue: Catalogue): (message: string) => string {
  const entries = Object.entries(catalogue).flatMap(([format, template]) => {
    const literals = format.split(/\{\d+\}/);
    return template === null ? [] : [{ literals, literalLength: literals.join('').length, template }];
  });
  // Of two equal readings the first wins, which must be the more specific entry's.
  entries.sort((one, other) => other.literalLength - one.literalLength);
  const cache = new Map<string, string>();
  return (message) => {
    if (message.length > MESSAGE_LENGTH_MAX) return message;
    if (cache.size > CACHED_COUNT_MAX) cache.clear();
    const text = cache.get(message) ?? new MessageReader(entries, message).read(message).text;
    cache.set(message, text);
    return text;
  };
}

class MessageReader {
  private readonly entries: Entry[];
  private readonly readings = new Map<string, Translation>();

  constructor(entries: Entry[], message: string) {
    this.entries = entries.filter((it) => it.literals.every((literal) => message.includes(literal)));
  }

  read(text: string): Translation {
    const known = this.readings.get(text);
    if (known) return known;
    if (DURATION.test(text)) return { text: duration(text), matchedLength: 1 };
    let best = { text, matchedLength: 0 };
    if (this.readings.size > READING_COUNT_MAX) return best;
    this.readings.set(text, best);
    for (const it of [...this.asOne(text), ...this.asTwo(text)]) if (it.matchedLength > best.matchedLength) best = it;
    this.readings.set(text, best);
    return best;
  }

  private *asOne(message: string): Generator<Translation> {
    for (const { literals, literalLength, template } of this.entries) {
      const values = argumentsOf(message, literals);
      if (!values) continue;
      let matchedLength = literalLength;
      const text = template.replaceAll(ARGUMENT, (_, index: string, mark?: string, forms?: string) => {
        const value = values[Number(index)] ?? '';
        if (forms !== undefined) return pluralForm(value, forms.split('|'));
        // Counting it as explained keeps a reading that splits it from winning.
        if (mark === '=') matchedLength += value.split('; ')[0]?.length ?? 0;
        if (mark !== '*') return value;
        const inner = this.read(value);
        matchedLength += inner.matchedLength;
        return inner.text;
      });
      if (matchedLength >= DISTINCT_LENGTH_MIN || !hasEnglish(text)) yield { text, matchedLength };
    }
  }

  private *asTwo(message: string): Generator<Translation> {
    for (const [at, separator] of this.joints(message)) {
      const [left, right] = [this.read(message.slice(0, at)), this.read(message.slice(at + separator.length))];
      if (separator === '' && left.matchedLength === 0 && hasEnglish(left.text)) continue;
      yield { text: left.text + separator + right.text, matchedLength: left.matchedLength + right.matchedLength };
    }
  }

  /** The separators, and the places where an entry such as `, because {0}` may have been appended. */
  private joints(message: string): [at: number, separator: string][] {
    const text = unquoted(message);
    const joints = Array.from(text.matchAll(SEPARATOR), (it): [number, string] => [it.index, it[0]]);
    if (joints.length > JOINT_COUNT_MAX) {
      const strong = joints.filter(([, it]) => /[;\n]/.test(it));
      const among = strong.length > 0 ? strong : joints;
      return among.splice(among.length >> 1, 1);
    }
    for (const {
      literals: [start = ''],
    } of this.entries) {
      const at = /^[;:,.]? /.test(start) ? message.indexOf(start, 1) : -1;
      if (at > 0 && text[at] === message[at]) joints.push([at, '']);
    }
    return joints;
  }
}

/** Blanks out what is quoted, which is the user's text, and keeps every position. */
const unquoted = (text: string): string =>
  text.replaceAll(QUOTED, (it) => it[0] + '\0'.repeat(it.length - 2) + it.at(-1));

const hasEnglish = (text: string): boolean => /\b[a-z]+ [a-z]+\b/.test(unquoted(text));

/** The arguments with which a format string gives this message. Each but the last is as short as it can be. */
function argumentsOf(message: string, literals: string[]): string[] | undefined {
  const [first = '', ...inner] = literals;
  const last = inner.pop();
  if (last === undefined) return message === first ? [] : undefined;
  if (!message.startsWith(first) || !message.endsWith(last)) return undefined;
  const values = [];
  let from = first.length;
  for (const literal of inner) {
    const outside = unquoted(message).indexOf(literal, from);
    const at = outside < 0 && /[`"«»“”]/.test(literals.join('')) ? message.indexOf(literal, from) : outside;
    if (at < 0) return undefined;
    values.push(message.slice(from, at));
    from = at + literal.length;
  }
  const end = message.length - last.length;
  return from > end ? undefined : [...values, message.slice(from, end)];
}

function pluralForm(number: string, [one = '', few = one, many = few]: string[]): string {
  const category = plurals.select(Number(number.replaceAll(/[, ]/g, '')));
  if (category === 'one') return one;
  return category === 'many' ? many : few;
}
