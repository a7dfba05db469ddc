/** The tables that say how the keys of a definition read, and the words that they are made of. */

import { useMemo } from 'react';
import { useIntl } from 'react-intl';

import type { MessageId } from '../../i18n/languages';
import { useFormats, useText, type Formats } from '../../i18n/text';
import type { Fields, Json } from './json';

/** An object, then those around it up to the root. Empty on the side of a change where the object does not exist. */
export type Place = Fields[];

export interface Shape {
  keys: Record<string, Key>;
  /** The key that identifies an entry of a list. Without it, the most alike entries are paired. */
  identity?: string;
  /** The key whose value heads the object. */
  title?: string;
  /** Whether its unchanged keys stay in view, because the changed ones make no sense without them. */
  unfolded?: boolean;
}

export interface Key {
  /** Of a list of objects, what one of them is called. */
  label: string;
  /** The default, which the document leaves out. */
  fallback?: Json | ((place: Place) => Json | undefined);
  /** What its absence means, where no value says that. */
  none?: string | ((place: Place) => string);
  /** A value, or one entry of a list, in the reader's words. */
  show?: (value: string, place: Place) => string;
  /** A whole list in the reader's words, where its entries do not read one by one. */
  showAll?: (values: string[]) => string[];
  /** Free text, in which single words are marked. */
  text?: 'plain' | 'markdown';
  /** The shape of its object, or of each entry of its list. */
  part?: Shape;
  /** Whether a list with one entry on both sides is shown without that entry's heading. */
  sole?: boolean;
  /** A technical name, which is left out unless it changes. */
  technical?: boolean;
  /** An id is never shown. This says what another id means. */
  replaced?: string;
}

export interface Wording {
  t: ReturnType<typeof useText>;
  formats: Formats;
  /** The name of an id, or “Unnamed”. */
  name: (id: string) => string;
  /** Any text, with names in the place of the ids that have one. */
  withNames: (text: string) => string;
  /** The label of a key that no table has. */
  label: (key: string) => string;
  percent: (text: string) => string;
}

const ID = /\b[a-z]{3}_[a-z0-9][a-z0-9-]*\b/g;

/** `nameOf` gives an empty text for an id that it does not know. */
export function useWording(nameOf: (id: string) => string): Wording {
  const [t, formats, { messages }] = [useText(), useFormats(), useIntl()];
  return useMemo(() => {
    const label = (key: string) =>
      `setup.key.${key}` in messages
        ? t(`setup.key.${key}` as MessageId)
        : key.charAt(0).toUpperCase() + key.slice(1).replaceAll('_', ' ');
    const percent = (text: string) =>
      /^\d+(\.\d+)? ?%$/.test(text) ? formats.shortPercent(Number.parseFloat(text) / 100) : text;
    const name = (id: string) => nameOf(id) || t('changes.unnamed');
    const withNames = (text: string) => text.replaceAll(ID, (id) => nameOf(id) || id);
    return { t, formats, name, withNames, label, percent };
  }, [t, formats, messages, nameOf]);
}
