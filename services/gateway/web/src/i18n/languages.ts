/** The languages of the portal. Their messages are loaded when they are wanted. */

import type { MessageFormatElement } from 'react-intl';

import type bots from './bots/en.json';
import type cases from './cases/en.json';
import type changes from './changes/en.json';
import type contacts from './contacts/en.json';
import type credentials from './credentials/en.json';
import type dialler from './dialler/en.json';
import type drafts from './drafts/en.json';
import type en from './en.json';
import type facts from './facts/en.json';
import type floor from './floor/en.json';
import type forecast from './forecast/en.json';
import type forms from './forms/en.json';
import type hiring from './hiring/en.json';
import type imports from './imports/en.json';
import type interpreters from './interpreters/en.json';
import type knowledge from './knowledge/en.json';
import type leave from './leave/en.json';
import type mail from './mail/en.json';
import type more from './more/en.json';
import type navigation from './navigation/en.json';
import type oversight from './oversight/en.json';
import type reconciliation from './reconciliation/en.json';
import type roster from './roster/en.json';
import type quality from './quality/en.json';
import type search from './search/en.json';
import type settings from './settings/en.json';
import type setup from './setup/en.json';
import type speech from './speech/en.json';
import type staff from './staff/en.json';
import type start from './start/en.json';
import type views from './views/en.json';

export type MessageId =
  | keyof typeof en
  | keyof typeof knowledge
  | keyof typeof leave
  | keyof typeof mail
  | keyof typeof more
  | keyof typeof imports
  | keyof typeof interpreters
  | keyof typeof navigation
  | keyof typeof facts
  | keyof typeof floor
  | keyof typeof forecast
  | keyof typeof hiring
  | keyof typeof oversight
  | keyof typeof speech
  | keyof typeof quality
  | keyof typeof staff
  | keyof typeof start
  | keyof typeof views
  | keyof typeof setup
  | keyof typeof reconciliation
  | keyof typeof roster
  | keyof typeof contacts
  | keyof typeof credentials
  | keyof typeof drafts
  | keyof typeof forms
  | keyof typeof bots
  | keyof typeof cases
  | keyof typeof changes
  | keyof typeof search
  | keyof typeof settings
  | keyof typeof dialler;
/** Parsed when the portal is built (tools/messages.js), so that no browser has to. */
export type Messages = Record<MessageId, MessageFormatElement[]>;

export const LANGUAGES = ['en', 'ru'] as const;
export type Language = (typeof LANGUAGES)[number];

const PLACE = 'trunkline-language';

/** What the frame and the first page say comes first, the rest while the reader reads. */
const loaders = {
  en: { first: () => import('./en.json'), rest: () => import('./english') },
  ru: { first: () => import('./ru.json'), rest: () => import('./russian') },
};

export async function firstMessagesOf(language: Language): Promise<Messages> {
  return (await loaders[language].first()).default as unknown as Messages;
}

export async function messagesOf(language: Language): Promise<Messages> {
  const [first, { bundles }] = await Promise.all([firstMessagesOf(language), loaders[language].rest()]);
  return Object.assign({}, first, ...Object.values(bundles)) as Messages;
}

/** The language of a tag as `ru-RU`, if the portal knows it. */
export const languageOf = (tag = ''): Language | undefined => LANGUAGES.find((it) => it === tag.slice(0, 2));

export const chosenLanguage = (): Language | undefined => languageOf(localStorage.getItem(PLACE) ?? '');

/** What was chosen here, else the first that the browser asks for and the portal knows. */
export const preferredLanguage = (): Language =>
  chosenLanguage() ?? navigator.languages.map(languageOf).find(Boolean) ?? 'en';

export const rememberLanguage = (language: Language): void => localStorage.setItem(PLACE, language);

/**
 * The locale of numbers and dates: the browser's own of that language, as en-GB with its 24 hours, so that only the words
 * follow the choice.
 */
export function localeOf(language: Language): string {
  const own = navigator.languages.find((tag) => tag.slice(0, 2) === language && tag.length > 2);
  return own ?? (language === 'en' ? 'en-GB' : language);
}
