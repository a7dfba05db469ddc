import type { ReactNode } from 'react';

import type { Assessment, Evaluation } from '../../api/quality/evaluations';
import { useFormats, useText } from '../../i18n/text';
import { useShare } from './hooks';

/** The answers that count: after an appeal, those of its decision. */
export const standing = ({ assessment, appeal }: Evaluation): Assessment => ({
  marks: [],
  feedback: '',
  ...assessment,
  answers: appeal?.answers.length ? appeal.answers : (assessment?.answers ?? []),
});

/** What followed the release of an evaluation: its appeal, and coaching notes. */
export function Review({ of: { appeal, notes, form, state } }: { of: Evaluation }): ReactNode {
  const t = useText();
  const share = useShare();
  const { dayTime, list } = useFormats();
  const questions = form?.groups.flatMap((it) => it.questions).filter((it) => appeal?.keys.includes(it.key)) ?? [];
  return (
    <>
      {appeal && (
        <section className="review">
          <h3>{t(state === 'EVALUATION_STATE_APPEALED' ? 'scoring.appealOpen' : 'scoring.appealDecided')}</h3>
          <p className="small quiet">
            {t('scoring.appealAbout', {
              questions: list(questions.map((it) => it.text)),
              score: share(appeal.firstScore?.basisPoints),
            })}
          </p>
          {appeal.grounds && <p className="said">{appeal.grounds}</p>}
          {appeal.decision && (
            <p className="said">
              <b>{appeal.author}:</b> {appeal.decision}
            </p>
          )}
        </section>
      )}
      {notes.length > 0 && (
        <section className="review">
          <h3>{t('scoring.notes')}</h3>
          <ul className="notes">
            {notes.map((it) => (
              <li key={it.addedAtMs}>
                <p className="said">{it.comment}</p>
                <span className="small quiet">
                  {it.author}, {dayTime(it.addedAtMs)}
                </span>
              </li>
            ))}
          </ul>
        </section>
      )}
    </>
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
