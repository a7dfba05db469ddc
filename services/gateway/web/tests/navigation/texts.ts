/** Finds ids on a page, and text in the wrong language. */

import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';

import type { Page } from '@playwright/test';

export type Language = 'en' | 'ru';

/** The only places for an id or an untranslated word: a value to copy, a document, and the name of a key. */
const VERBATIM = 'code:not(:is(h1, h2, h3, a, button) *), pre, textarea, kbd, noscript, .article-text';
/** The label of the field in which an administrator chooses an id. */
const ID_LABEL = /^(ID|Идентификатор)$/;
/** The fields of responses that hold what a user typed. The server's own sentences and words are in others. */
const TYPED =
  /(name|title|text|meaning|login|author|comment|subject|term|owner|actor|claim|answer|feedback|ground|note|phrase|prompt|sip_user|tag|keyword|excerpt|searches\.query|omissions\.price)s?$|reasons(\.reason)?$/i;
/** Addresses, file names, abbreviations such as EUR, the key Alt, and the codes of a language and an encoding. */
const NEUTRAL = /\S*\w(@|\.[a-z]|:\/\/)\S+|\b[A-Z]{2,4}\b|\bAlt\b|^(en|windows-1252)$/g;

const IDS = {
  id: /(?<![a-z\d])[a-z]{3}_[a-z\d]/,
  'generated id': /\b(?=\d*[a-z])(?=[a-z]*\d)[a-z\d]{16,}\b|\b[\da-f]{8}-[\da-f]{4}-[\da-f]{4}-/,
  constant: /\b[A-Z]{2,}_[A-Z]{2,}|\b[a-z]{2,}_[a-z]{2,}/,
  'raw time': /\d{4}-\d\d-\d\dT\d\d|\d:\d\d(\.\d+)? ?(Z|UTC)\b|(?<![+\d] ?)\b[12]\d{9}(\d{3})?\b/,
  'missing value': /\b(undefined|null|NaN|Invalid Date)\b|\[object /,
};

const MESSAGES = path.join(import.meta.dirname, '../../src/i18n');
const russian = readdirSync(MESSAGES, { recursive: true, encoding: 'utf8' })
  .filter((it) => it.endsWith('ru.json'))
  .flatMap((it) => Object.entries<string>(JSON.parse(readFileSync(path.join(MESSAGES, it), 'utf8'))));
const keys = new Set(russian.map(([key]) => key).filter((it) => it.includes('.')));
/** The pieces of Russian messages between their arguments, if they have Latin letters. */
const translated = russian
  .flatMap(([, it]) => it.split(/[{}#]|<\/?b>/))
  .filter((it) => /[a-z]/i.test(it) && /[а-я\n]|^[A-Z]\w+$/.test(it));

/** What is foreign to a language, and what is right in it nevertheless. Languages and products keep their names. */
const FOREIGN = {
  en: { letters: /[а-яё]{2}/i, own: ['Русский'] },
  ru: {
    letters: /[a-z]{2}|\d[smhd]\b/i,
    own: [...translated, 'English', 'Deutsch', 'Trunkline', 'Peppol', 'XRechnung', 'Microsoft 365', 'Google'],
  },
};

/** Makes the page keep the typed texts of its JSON responses, and their pieces between Markdown's marks. */
export const watchTypedTexts = (page: Page) =>
  page.addInitScript((source) => {
    const [{ parse }, typed, field] = [JSON, new Set<string>(), new RegExp(source, 'i')];
    const keep = (key: string, text: string) => {
      if (field.test(key)) [text, ...text.split(/\*+|^[\d.#\s-]+/m)].forEach((it) => typed.add(it));
      if (key.endsWith('.price')) typed.add(text.charAt(0).toUpperCase() + text.slice(1));
      // An entry of the audit log ends with its author's reason.
      if (key.endsWith('.entry.detail')) typed.add(text.split('reason: ')[1] ?? '');
      // A contact reason is a path.
      if (/reasons(\.reason)?$/i.test(key)) text.split('/').forEach((it) => typed.add(it));
      // A definition without a name is called after the id that its document gave it.
      const id = /^(?:cal|flw|trk|sit|whk)_(.)(.*)/.exec(text);
      if (id) typed.add(id[1]!.toUpperCase() + id[2]!.replaceAll('-', ' '));
    };
    const visit = (key: string, value: unknown) => {
      if (typeof value === 'string') keep(key, value);
      const { author, authorName, reason, companyId, wrapUpCode } = Object(value);
      // A reason without an author may be the server's.
      if ((author || authorName) && typeof reason === 'string') typed.add(reason);
      // This client of the demo has no list of results, so its agents type them.
      if (companyId === 'cmp_borealis' && wrapUpCode) typed.add(wrapUpCode);
      if (value && typeof value === 'object')
        for (const [inner, it] of Object.entries(value)) visit(Array.isArray(value) ? key : `${key}.${inner}`, it);
      return value;
    };
    JSON.parse = (...of) => visit('', parse(...of));
    Response.prototype.json = async function () {
      return JSON.parse(await this.text());
    };
    Object.assign(window, { typed });
  }, TYPED.source);

/** The page's texts, labels, titles, placeholders and options, and the values of its text fields. */
const textsOn = (page: Page) =>
  page.evaluate((verbatim) => {
    const attributes = ['aria-label', 'aria-valuetext', 'title', 'placeholder', 'alt', 'label', 'download'];
    const texts = [...document.querySelectorAll('title, body *')].flatMap((it) => [
      ...attributes.map((name) => it.getAttribute(name) ?? ''),
      ...(it.closest(verbatim) ? [] : [...it.childNodes].map((node) => node.nodeValue ?? '')),
    ]);
    return {
      texts: [...new Set(texts)],
      values: [...document.querySelectorAll('input')]
        .filter((it) => it.type === 'text')
        .map((it) => ({ value: it.value, label: it.labels?.[0]?.textContent ?? '' })),
      typed: [...(window as unknown as { typed: Set<string> }).typed],
    };
  }, VERBATIM);

/** Each text that has an id or a foreign word, after the kind of its fault. `logins` are those of people who have a name. */
export async function textFaults(page: Page, language: Language, logins: string[]): Promise<string[]> {
  const { texts, values, typed } = await textsOn(page);
  const { letters, own } = FOREIGN[language];
  const allowed = [...typed, ...own].map((it) => it.trim()).filter((it) => it.length > 1);
  allowed.sort((one, other) => other.length - one.length);
  const rest = (text: string) => allowed.reduce((left, it) => left.replaceAll(it, '_'), text).replaceAll(NEUTRAL, '');
  const faultOf = (text: string) => {
    const words: string[] = text.match(/\w[\w.@-]*\w/g) ?? [];
    if (words.some((it) => keys.has(it))) return 'message key';
    if (words.some((it) => logins.includes(it))) return 'login';
    const kind = Object.entries(IDS).find(([, pattern]) => pattern.test(text))?.[0];
    return kind ?? (letters.test(text) && letters.test(rest(text)) ? 'untranslated' : undefined);
  };
  return [
    ...texts.map((it) => [faultOf(it), it]),
    // A user typed the value of a field, in any language.
    ...values.map(({ value, label }) => [IDS.id.test(value) && !ID_LABEL.test(label) && 'id', value]),
  ].flatMap(([kind, text]) => (kind ? `${kind}: ${text}` : []));
}
