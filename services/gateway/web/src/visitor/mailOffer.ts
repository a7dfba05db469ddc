/** Offers a visitor in a live chat to get the answer by e-mail, so that the visitor need not wait. */

import { Problem } from '../api/problem';
import { button, element, setText } from './dom';
import { addressInput, type FormContext } from './forms';

export function mailOffer({ t, config, conversation }: FormContext) {
  const email = addressInput();
  const submit = element('button', { className: 'main' }, t.save);
  const warning = element('p', { className: 'warning', role: 'alert' });
  const form = element('form', { hidden: true }, element('label', {}, t.email, email), submit, warning);
  const confirmation = element('span', { role: 'status' });
  const toggle = button('', 'link', () => unfold(Boolean(form.hidden)));
  const offer = element('div', { className: 'mail' }, element('p', { className: 'quiet' }, confirmation, toggle), form);
  /** The stream never has the address, so the confirmation names none after a reload. */
  let saved = { threadId: '', address: '' };

  function render(): void {
    const { state, threadId, answersByMail } = conversation.thread;
    const live = state === 'waiting' || state === 'active';
    offer.hidden = !config.mailAnswers || !live || conversation.connection === 'unauthorised';
    setText(confirmation, answersByMail ? `${t.mailConfirmed(saved.threadId === threadId ? saved.address : '')} ` : '');
    setText(toggle, answersByMail ? t.changeAddress : t.mailOffer);
    toggle.ariaExpanded = `${!form.hidden}`;
  }

  function unfold(open: boolean): void {
    form.hidden = !open;
    render();
    (open ? email : toggle).focus();
  }

  form.addEventListener('submit', async (event) => {
    event.preventDefault();
    const next = { threadId: conversation.thread.threadId, address: email.value };
    setText(warning, '');
    submit.disabled = true;
    try {
      await conversation.leaveAddress(next.address);
      saved = next;
      unfold(false);
    } catch (error) {
      setText(warning, error instanceof Problem && error.reason === 'BAD_ADDRESS' ? t.checkForm : t.tryAgain);
      email.focus();
    }
    submit.disabled = false;
  });
  return { element: offer, render };
}
