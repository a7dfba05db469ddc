/** The form of a survey, in the chat frame and on the page of a rating. */

import { Problem } from '../api/problem';
import { button, element, setText } from './dom';
import type { Texts } from './texts';

const COMMENT_LENGTH_MAX = 2000;
const SEND_MS_MAX = 20_000;

export interface Survey {
  token: string;
  question: string;
  /** From 1 to 5; zero until it is given. */
  rating: number;
  expired: boolean;
}

/** A rating is final. This is no `<form>`, because Enter on a radio button would submit one. */
export class RatingForm {
  readonly element = element('div', { className: 'rating' });
  private readonly warning = element('p', { className: 'warning', role: 'alert' });
  private readonly comment = element('textarea', { rows: 2, maxLength: COMMENT_LENGTH_MAX, dir: 'auto' });
  private readonly choices: HTMLInputElement[];
  private state: 'open' | 'sending' | 'closed' = 'open';

  constructor(
    private readonly t: Texts,
    readonly token: string,
    question: string,
  ) {
    this.choices = t.ratings.map(() => element('input', { type: 'radio', name: 'rating' }));
    this.element.append(
      element(
        'fieldset',
        { role: 'radiogroup', onchange: () => setText(this.warning, '') },
        element('legend', { dir: 'auto' }, question),
        ...this.choices.map((it, index) => element('label', {}, it, t.ratings[index])),
      ),
      element('label', {}, t.comment, this.comment),
      this.warning,
      button(t.sendRating, 'main', () => this.send()),
    );
  }

  /** Takes the server's state, which another tab may have changed. */
  update({ rating, expired }: Survey): void {
    if (rating > 0) this.close(this.t.rated);
    else if (expired) this.close(this.t.surveyExpired);
  }

  private async send(): Promise<void> {
    const { t } = this;
    const rating = this.choices.findIndex((it) => it.checked) + 1;
    if (this.state !== 'open') return;
    setText(this.warning, rating ? '' : t.chooseRating);
    if (!rating) return this.choices[0]!.focus();
    this.state = 'sending';
    const response = await fetch(`/rate/${this.token}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ rating, comment: this.comment.value.trim() }),
      credentials: 'omit',
      signal: AbortSignal.timeout(SEND_MS_MAX),
    }).catch(() => undefined);
    if (response?.ok) return this.close(t.rated);
    const problem = response && (await Problem.of(response));
    if (problem?.reason === 'ALREADY_RATED') return this.close(t.alreadyRated);
    if (problem?.reason === 'SURVEY_EXPIRED' || problem?.status === 404) return this.close(t.surveyExpired);
    if (this.state === 'sending') this.state = 'open';
    setText(this.warning, t.tryAgain);
  }

  private close(text: string): void {
    if (this.state === 'closed') return;
    // Safari does not focus a clicked button.
    const focused = this.state === 'sending' || this.element.contains(document.activeElement);
    const outcome = element('p', { tabIndex: -1 }, text);
    this.state = 'closed';
    this.element.replaceChildren(outcome);
    if (focused) outcome.focus();
  }
}
