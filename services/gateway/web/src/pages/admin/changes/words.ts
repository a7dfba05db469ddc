/** Definitions, their keys and their values in the reader's words. */

import { useMemo } from 'react';
import { useIntl } from 'react-intl';

import { phone } from '../../../format/names';
import type { MessageId } from '../../../i18n/languages';
import { useFormats, useLanguageName, useText } from '../../../i18n/text';
import { readableOrigin } from '../fields/domain';
import { msOfSpan } from '../fields/spans';
import { useFieldSource } from './context';
import { isFields, type Json, type Kind } from './edits';
import { partTitle } from './titles';

/** The section of the set-up that shows each kind. */
export const SECTIONS: Record<Kind, string> = {
  operator: 'settings',
  company: 'clients',
  skill: 'skills',
  team: 'teams',
  calendar: 'hours',
  prompt: 'prompts',
  queue: 'queues',
  flow: 'flows',
  number: 'numbers',
  agent: 'agents',
  contract: 'contracts',
  script: 'scripts',
  inbox: 'inboxes',
  canned_reply: 'replies',
  blocklist_entry: 'blocklist',
  person: 'access',
  api_key: 'access',
};

/** The keys of an inbox's rule that mean other things elsewhere. */
const RULE_KEYS = ['from', 'to', 'subject', 'text', 'language', 'tags'];

/** The key whose label and kind of value `inner` has below `outer`. */
function keyWithin(outer: string, inner: string): string {
  if (outer === 'rules' && RULE_KEYS.includes(inner)) return `rule_${inner}`;
  if (outer === 'steps' && inner === 'bot') return 'voice_bot';
  if (outer === 'voice_bot' && (inner === 'silence' || inner === 'limit')) return `bot_${inner}`;
  return outer === 'sms' && inner === 'account' ? 'user' : inner;
}

/** Keys whose values are the user's own text, which is never translated. */
const TEXTS = new Set([
  'name',
  'public_name',
  'title',
  'text',
  'code',
  'digits',
  'meaning',
  'reason',
  'login',
  'staff_number',
  'sip_user',
  'screen_pop',
  'server',
  'term',
  'next',
  'receipt',
  'greeting',
  'signature',
  'question',
  'shortcut',
  'sender_name',
  'value',
  ...RULE_KEYS.map((it) => `rule_${it}`),
]);

/** Keys whose values name a prompt. */
const PROMPTS = /^(say|end|music|(\w+_)?prompt)$/;

export interface Words {
  /** The label of a key of the document. */
  label: (key: string) => string;
  /** One of the fixed words that a key accepts. */
  option: (word: string) => string;
  kind: (kind: string) => string;
  value: (key: string, value: Json | undefined) => string;
}

export function useWords(): Words {
  const t = useText();
  const { messages } = useIntl();
  const { exactNumber, calendarDay, dayTime, city } = useFormats();
  const languageName = useLanguageName();
  const { name, promptTitle } = useFieldSource();
  return useMemo(() => {
    const known = (group: string) => (word: string) => {
      const id = `setup.${group}.${word}`;
      return id in messages ? t(id as MessageId) : word;
    };
    const [label, option] = [known('key'), known('word')];
    const value = (key: string, of: Json | undefined): string => {
      if (of === undefined || of === null || of === '') return '–';
      if (key === 'sip_password') return '••••';
      if (key === 'audio') return t('setup.audio.parts', { digest: String(of).slice(0, 6) });
      if (typeof of === 'boolean') return option(of ? 'yes' : 'no');
      if (Array.isArray(of)) return of.map((it) => value(key, it)).join(of.some(isFields) ? '; ' : ', ') || '–';
      if (isFields(of) && key === 'sites') return partTitle(of);
      if (isFields(of))
        return (
          Object.entries(of)
            .filter(([inner]) => inner !== 'id' || !partTitle(of))
            .map(([inner, it]) => `${label(keyWithin(key, inner))}: ${value(keyWithin(key, inner), it)}`)
            .join(', ') || '✓'
        );
      const text = String(of);
      if (TEXTS.has(key)) return text;
      if (key === 'time_zone') return city(text);
      if (/^languages?$/.test(key)) return languageName(text);
      if (key === 'origins') return readableOrigin(text);
      if (PROMPTS.test(key) && promptTitle) return promptTitle(text);
      if (key === 'price') return text.replace(/per (minute|hour|1000?)$/, (it) => option(it.replace(' ', '_')));
      const ms = msOfSpan(text);
      if (ms !== undefined)
        return ms > 120_000 && ms % 60_000 === 0
          ? exactNumber(String(ms / 60_000), 'minute')
          : exactNumber(String(ms / 1000), 'second');
      if (/^\d{4}-\d\d-\d\d$/.test(text)) return calendarDay(text);
      if (/^\d{4}-\d\d-\d\dT[\d:.]+Z$/.test(text) && Date.parse(text)) return dayTime(Date.parse(text));
      return option(phone(text)).replaceAll(/\b[a-z]{3}_[a-z0-9-]+/g, name);
    };
    return { label, option, kind: known('kind'), value };
  }, [t, messages, exactNumber, calendarDay, dayTime, city, languageName, name, promptTitle]);
}
