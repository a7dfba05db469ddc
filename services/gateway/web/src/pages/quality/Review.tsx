import type { ReactNode } from 'react';

import type { Answer, Assessment, Evaluation, EvaluationReview, Question } from '../../api/quality/evaluations';
import { useFormats, useText } from '../../i18n/text';
import { Action } from '../../parts/Action';
import { Refusal } from '../../parts/Why';
import { authorOf, useReviewing, useShare } from './hooks';
import { useChoices } from './Questions';

export const kindOf = (kind: EvaluationReview['kind']): string => kind.replace('REVIEW_KIND_', '');
const decided = (it: EvaluationReview) => it.decidedAtMs !== '0';
const questionsOf = ({ form }: Evaluation, keys: string[]) =>
  form?.groups.flatMap((it) => it.questions).filter((it) => keys.includes(it.key)) ?? [];

/** The answers that count: those of the last decision or correction. */
export const standing = ({ assessment, reviews }: Evaluation): Assessment => ({
  marks: [],
  feedback: '',
  ...assessment,
  answers: (reviews.findLast(decided) ?? assessment)?.answers ?? [],
});

/** What followed the release of an evaluation: appeals, corrections and coaching notes. */
export function Review({ of }: { of: Evaluation }): ReactNode {
  const t = useText();
  const { dayTime } = useFormats();
  const { reviews, firstAnswers, notes } = of;
  return (
    <>
      {[...reviews.entries()].map(([index, it]) => (
        <ReviewEntry key={index} of={of} review={it} before={reviews[index - 1]?.answers ?? firstAnswers} />
      ))}
      {notes.length > 0 && (
        <section className="review">
          <h3>{t('scoring.notes')}</h3>
          <ul className="notes">
            {notes.map((it) => (
              <li key={it.addedAtMs}>
                <p className="said">{it.comment}</p>
                <span className="small quiet">
                  {authorOf(it)}, {dayTime(it.addedAtMs)}
                </span>
              </li>
            ))}
          </ul>
        </section>
      )}
    </>
  );
}

function ReviewEntry({
  of,
  review,
  before,
}: {
  of: Evaluation;
  review: EvaluationReview;
  before: Answer[];
}): ReactNode {
  const t = useText();
  const [share, choices, { dayTime, list }] = [useShare(), useChoices(), useFormats()];
  const word = (question: Question, answers: Answer[]) => {
    const given = answers.find((it) => it.key === question.key);
    return choices(question).find(([points]) => given && points === given.pointCount)?.[1] ?? '–';
  };
  const [kind, appealed] = [kindOf(review.kind), questionsOf(of, review.keys).map((it) => it.text)];
  return (
    <section className="review">
      <h3>{t('review.kind', { kind })}</h3>
      {appealed.length > 0 && (
        <p className="small quiet">
          {t('review.about', { at: dayTime(review.raisedAtMs), questions: list(appealed) })}
        </p>
      )}
      <Comment
        author={review.appellant && t('review.appellant', { login: review.appellantName || review.appellant })}
        text={review.grounds}
      />
      <p>
        {decided(review)
          ? t(review.changedKeys.length > 0 ? 'review.changed' : 'review.unchanged', {
              kind,
              at: dayTime(review.decidedAtMs),
              before: share(review.previousScore?.basisPoints),
              after: share(review.score?.basisPoints),
            })
          : t('scoring.appealOpen')}
      </p>
      {questionsOf(of, review.changedKeys).map((it) => (
        <p key={it.key} className="small">
          {it.text}: {word(it, before)} → <b>{word(it, review.answers)}</b>
        </p>
      ))}
      <Comment author={authorOf(review)} text={review.decision} />
    </section>
  );
}

function Comment({ author, text }: { author: string; text: string }): ReactNode {
  return (
    text && (
      <p className="said">
        {author && <b>{author}: </b>}
        {text}
      </p>
    )
  );
}

/** The button for the agent's or the client's appeal, while the server takes one. */
export function AppealAction({
  of,
  kind,
  send,
}: {
  of: Evaluation;
  kind: EvaluationReview['kind'];
  send: (keys: string[], grounds: string) => Promise<unknown>;
}): ReactNode {
  const t = useText();
  const [reviewing, { date }] = [useReviewing(), useFormats()];
  if (!of.availableReviews.includes(kind)) return null;
  const answered = standing(of).answers.map((it) => it.key);
  const appeal = async (fields: FormData) => {
    if (!fields.has('key')) throw new Refusal(t('review.noQuestion'));
    await reviewing(send(fields.getAll('key').map(String), commentIn(fields)));
  };
  return (
    <Action
      title={t('scoring.appeal')}
      effect={`${t('scoring.appealEffect', { date: date(of.appealUntilMs) })} ${t('review.readers', { kind: kindOf(kind) })}`}
      signed={false}
      act={(_, fields) => appeal(fields)}
    >
      <fieldset>
        <legend>{t('scoring.appealQuestions')}</legend>
        {questionsOf(of, answered).map((it) => (
          <label key={it.key} className="choice">
            <input type="checkbox" name="key" value={it.key} />
            {it.text}
          </label>
        ))}
      </fieldset>
      <CommentField label={t('scoring.grounds')} />
    </Action>
  );
}

/** The text of a dialog's form. */
export function CommentField({ label }: { label: string }): ReactNode {
  return (
    <label>
      {label}
      <textarea name="comment" rows={4} required maxLength={4000} />
    </label>
  );
}

export const commentIn = (fields: FormData): string => String(fields.get('comment') ?? '');
