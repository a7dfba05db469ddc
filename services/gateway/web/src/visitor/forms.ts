/** The two ways to write in the chat frame: the composer, and the offline form. */

import { bytesOf, FILE_COUNT_MAX, randomId, sizeOf } from '../api/attachments';
import { Problem } from '../api/problem';
import type { Conversation } from './conversation';
import { button, element } from './dom';
import type { ChatConfig } from './protocol';
import type { Texts } from './texts';

const NAME_LENGTH_MAX = 100;
const ICONS = {
  attach: 'M12.5 7.5l-4.6 4.6a3 3 0 0 1-4.2-4.2l5-5a2 2 0 0 1 2.8 2.8l-4.8 4.8a1 1 0 0 1-1.4-1.4L9.5 5',
  send: 'M8 13V3M3.5 7.5 8 3l4.5 4.5',
};

export interface FormContext {
  t: Texts;
  config: ChatConfig;
  conversation: Conversation;
  /** Shows a problem; the empty text removes it. */
  warn: (text: string) => void;
}

export const addressInput = () =>
  element('input', { type: 'email', autocomplete: 'email', required: true, maxLength: 254 });

export function composer({ t, config, conversation, warn }: FormContext) {
  const name = element('input', { autocomplete: 'name', maxLength: NAME_LENGTH_MAX });
  Object.assign(name, { placeholder: t.nameOptional, ariaLabel: t.nameOptional });
  const text = element('textarea', { rows: 1, placeholder: t.message, ariaLabel: t.message, dir: 'auto' });
  const picker = element('input', { type: 'file', multiple: true, hidden: true });
  const chosen = element('ul');
  let files: File[] = [];

  const choose = (next: File[]) => {
    if (next.length > FILE_COUNT_MAX || bytesOf(next) > config.fileBytesMax)
      return warn(t.tooLarge(FILE_COUNT_MAX, sizeOf(config.fileBytesMax, t.locale)));
    warn('');
    files = next;
    const remove = (file: File) => button(t.remove, 'link', () => choose(files.filter((it) => it !== file)));
    chosen.replaceChildren(...files.map((it) => element('li', {}, `${it.name} `, remove(it))));
    text.focus();
  };
  const send = () => {
    const written = text.value.trim();
    if ([...written].length > config.textLengthMax)
      return warn(t.tooLong(config.textLengthMax.toLocaleString(t.locale)));
    if (!written && files.length === 0) return;
    conversation.send(written, files, name.value.trim());
    text.value = '';
    choose([]);
  };
  picker.addEventListener('change', () => {
    choose([...files, ...(picker.files ?? [])]);
    picker.value = '';
  });
  text.addEventListener('paste', ({ clipboardData }) => {
    // A copy from a document has a picture of the text beside the text.
    if (clipboardData?.files.length && !clipboardData.getData('text')) choose([...files, ...clipboardData.files]);
  });
  text.addEventListener('input', () => conversation.typing());
  text.addEventListener('keydown', (event) => {
    if (event.key !== 'Enter' || event.shiftKey || event.isComposing) return;
    event.preventDefault();
    send();
  });
  const attach = button(t.attach, 'icon', () => picker.click(), ICONS.attach);
  const row = element('div', {}, attach, text, button(t.send, 'icon main', send, ICONS.send));
  return { element: element('div', { className: 'composer' }, name, chosen, row, picker), name, text };
}

/** The message goes to an e-mail inbox, so the answer does not depend on this browser. */
export function offlineForm({ t, config, conversation, warn }: FormContext): HTMLElement {
  const name = element('input', { autocomplete: 'name', maxLength: NAME_LENGTH_MAX });
  const email = addressInput();
  const text = element('textarea', { rows: 4, required: true, maxLength: config.textLengthMax });
  const submit = element('button', { className: 'main' }, t.send);
  const form = element(
    'form',
    { className: 'offline' },
    element('p', {}, t.offline),
    element('label', {}, t.name, name),
    element('label', {}, t.email, email),
    element('label', {}, t.message, text),
    submit,
  );
  // The same form, sent again after a lost answer, is one message. An edited one is another.
  let id = randomId();
  form.addEventListener('input', () => (id = randomId()));
  form.addEventListener('submit', async (event) => {
    event.preventDefault();
    warn('');
    submit.disabled = true;
    try {
      await conversation.sendOffline({ id, name: name.value, email: email.value, text: text.value });
      const thanks = element('p', { tabIndex: -1 }, t.offlineSent(email.value));
      form.replaceChildren(thanks);
      thanks.focus();
    } catch (error) {
      warn(error instanceof Problem && error.status === 400 ? t.checkForm : t.tryAgain);
    }
    submit.disabled = false;
  });
  return form;
}
