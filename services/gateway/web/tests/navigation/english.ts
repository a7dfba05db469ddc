/** Finds English on a Russian page. Latin letters are right only in what a user typed, and where a Russian message has them. */

import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';

import type { Page } from '@playwright/test';

/** The fields of responses that hold what a user typed. The server's own sentences and words are in others. */
const TYPED =
  /(name|title|text|meaning|login|author|comment|subject|term|owner|actor|claim|answer|sip_user)s?$|reasons(\.reason)?$/i;
/** Addresses, file names, abbreviations such as EUR, the key Alt, and generated ids. */
const NEUTRAL = /\S*\w(@|\.[a-z]|:\/\/)\S+|\b[A-Z]{2,4}\b|\bAlt\b|\b[a-z]{3}_\w{26}\b/g;

const MESSAGES = path.join(import.meta.dirname, '../../src/i18n');
/** The pieces of Russian messages between their arguments, if they have Latin letters. */
const translated = readdirSync(MESSAGES, { recursive: true, encoding: 'utf8' })
  .filter((it) => it.endsWith('ru.json'))
  .flatMap((it) => Object.values(JSON.parse(readFileSync(path.join(MESSAGES, it), 'utf8'))))
  .flatMap((it) => String(it).split(/[{}#]|<\/?b>/))
  .filter((it) => /[a-z]/i.test(it) && /[а-я\n]|^[A-Z]\w+$/.test(it));

/** Makes the page keep the typed texts of its JSON responses, and their pieces between Markdown's marks. */
export const watchTypedTexts = (page: Page) =>
  page.addInitScript((source) => {
    const [{ parse }, typed, field] = [JSON, new Set<string>(), new RegExp(source, 'i')];
    const visit = (key: string, value: unknown) => {
      if (typeof value === 'string' && field.test(key))
        [value, ...value.split(/\*+|\n[\d.#\s-]*/)].forEach((it) => typed.add(it));
      // A calendar or a flow without a name is called after the id that its document gave it.
      const id = typeof value === 'string' && /^(?:cal|flw)_(.)(.*)/.exec(value);
      if (id) typed.add(id[1]!.toUpperCase() + id[2]!.replaceAll('-', ' '));
      // A trunk's only name is the id that was typed. A contact reason is a path; every other `reason` may be the server's.
      if (key === 'trunkId') typed.add(String(value).replace(/^trk_/, ''));
      if (key === 'reasons') (value as { reason?: string }).reason?.split('/').forEach((it) => typed.add(it));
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

/** The texts, labels, titles and placeholders that have other Latin words. Code and the names of keys are left out. */
export async function englishOn(page: Page): Promise<string[]> {
  const { texts, typed } = await page.evaluate(() => ({
    typed: [...(window as unknown as { typed: Set<string> }).typed],
    texts: [...document.querySelectorAll('title, body *')].flatMap((it) => [
      ...['aria-label', 'aria-valuetext', 'title', 'placeholder', 'alt', 'label'].map((name) => it.getAttribute(name)),
      ...[...it.childNodes].map((node) => (it.closest('code, kbd, pre, textarea, noscript') ? '' : node.nodeValue)),
    ]),
  }));
  const allowed = [...typed, ...translated, 'Trunkline'].map((it) => it.trim()).filter((it) => it.length > 1);
  allowed.sort((one, other) => other.length - one.length);
  const rest = (text: string) => allowed.reduce((left, it) => left.replaceAll(it, '0'), text).replaceAll(NEUTRAL, '');
  return [...new Set(texts)]
    .filter((it) => it !== null)
    .filter((it) => /[a-z]{2}/i.test(it) && /[a-z]{2}/i.test(rest(it)));
}
