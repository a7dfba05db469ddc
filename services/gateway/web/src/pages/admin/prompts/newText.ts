/** The title and the name of a new text prompt. */

import { useSetup } from '../changes/context';
import { textOf, type Fields } from '../changes/edits';
import { useAddPrompt } from './PromptField';

const TITLE_LENGTH_MAX = 32;

/** The first words of a text, without its placeholders. */
export function firstWords(text: string): string {
  const plain = text
    .replaceAll(/\{[^{}]*\}/g, '…')
    .replaceAll(/\s+/g, ' ')
    .trim();
  const letters = [...plain];
  if (letters.length <= TITLE_LENGTH_MAX) return plain.replace(/…\.$/, '…');
  const start = letters.slice(0, TITLE_LENGTH_MAX + 1).join('');
  return `${start.replace(/ \S*$/, '').replace(/[\s.,:;…]+$/, '')}…`;
}

/** Adds a text prompt to the change set, and returns its name. */
export function useAddText(): (fields: Fields, title?: string) => string {
  const { items } = useSetup();
  const addPrompt = useAddPrompt();
  return (fields, title) => {
    // The text "Welcome" must not replace the media nodes' file `welcome` in other flows.
    const users = JSON.stringify((['flow', 'queue', 'company'] as const).flatMap(items).map((it) => it.value));
    return addPrompt(title || firstWords(textOf(fields.text)), fields, (name) => users.includes(`:"${name}"`));
  };
}
