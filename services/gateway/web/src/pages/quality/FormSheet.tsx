import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { scoreQuery, type Assessment, type Form, type Question, type Score } from '../../api/quality/evaluations';
import { duration } from '../../format/duration';
import { useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { Questions, Total } from './Questions';

interface Props {
  form: Form;
  version: number;
  assessment: Assessment;
  /** The stored score. While answers can change, the server scores each change instead. */
  score?: Score | undefined;
  edit?: ((change: Partial<Assessment>) => void) | undefined;
  /** In an appeal or a correction, the questions whose answers stand. The comments stand too. */
  locked?: string[] | undefined;
  seek?: (recording: number, ms: number) => void;
}

/** A form with its score, answers, marks and feedback. */
export function FormSheet({ form, version, assessment, score: stored, edit, locked, seek }: Props): ReactNode {
  const t = useText();
  const { answers, marks, feedback } = assessment;
  const preview = useQuery({ ...scoreQuery(form, version, answers), enabled: Boolean(edit) });
  const score = edit ? preview.data?.score : stored;
  const asked = (it: Question) =>
    edit ? !it.conditionKey || preview.data?.askedKeys.includes(it.key) : answers.some(({ key }) => key === it.key);
  const write = locked ? undefined : edit;
  const questions = form.groups.flatMap((it) => it.questions);
  return (
    <div className="sheet">
      <div className="heading">
        <h2>{t('scoring.score')}</h2>
        <span className="small quiet">{t('scoring.version', { title: form.title, version })}</span>
      </div>
      <Total form={form} score={score} />
      {edit && <Late of={preview} />}
      <Questions {...{ form, score, answers, asked, locked }} change={edit && ((it) => edit({ answers: it }))} />
      {[...marks.entries()].map(([index, mark]) => {
        const name = t('scoring.mark', { number: index + 1, at: duration(Number(mark.offsetMs)) });
        const change = (field: 'key' | 'comment', value: string) =>
          write?.({ marks: marks.with(index, { ...mark, [field]: value }) });
        return (
          <div key={index} className="mark-note small">
            <button
              type="button"
              className="link"
              disabled={!seek}
              onClick={() => seek?.(mark.recording, Number(mark.offsetMs))}
            >
              {name}
            </button>
            {write ? (
              <>
                <button
                  type="button"
                  className="link"
                  aria-label={`${t('scoring.remove')}: ${name}`}
                  onClick={() => write({ marks: marks.toSpliced(index, 1) })}
                >
                  {t('scoring.remove')}
                </button>
                <select
                  aria-label={`${t('scoring.question')}: ${name}`}
                  value={mark.key}
                  onChange={({ target }) => change('key', target.value)}
                >
                  <option value="">{t('scoring.wholeContact')}</option>
                  {questions.map((it) => (
                    <option key={it.key} value={it.key}>
                      {it.text}
                    </option>
                  ))}
                </select>
                <input
                  aria-label={name}
                  // oxlint-disable-next-line jsx-a11y/no-autofocus -- the evaluator has just added the mark, and types on
                  autoFocus={mark.comment === '' && index === marks.length - 1}
                  maxLength={500}
                  value={mark.comment}
                  onChange={({ target }) => change('comment', target.value)}
                />
              </>
            ) : (
              <p>{[questions.find((it) => it.key === mark.key)?.text, mark.comment].filter(Boolean).join(': ')}</p>
            )}
          </div>
        );
      })}
      {write ? (
        <label className="comment">
          {t('scoring.feedback')}
          <textarea
            rows={5}
            maxLength={4000}
            value={feedback}
            onChange={({ target }) => write({ feedback: target.value })}
          />
        </label>
      ) : (
        feedback && <p className="said">{feedback}</p>
      )}
    </div>
  );
}
