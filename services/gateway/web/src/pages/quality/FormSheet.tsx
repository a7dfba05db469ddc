import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import type { DraftAnswer, EvaluationDraft } from '../../api/quality/drafts';
import {
  scoreQuery,
  type Answer,
  type Assessment,
  type Form,
  type Question,
  type Score,
} from '../../api/quality/evaluations';
import { duration } from '../../format/duration';
import { useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { DraftedAnswer, DraftStatus } from '../drafts/DraftedAnswers';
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
  showMessage?: (number: string) => void;
  /** A model's answers, which are offered while the evaluator's can change. */
  modelDraft?: EvaluationDraft | undefined;
}

/** A form with its score, answers, marks and feedback. */
export function FormSheet(props: Props): ReactNode {
  const { form, version, assessment, score: stored, edit, locked, seek, showMessage, modelDraft } = props;
  const t = useText();
  const { answers, marks, feedback } = assessment;
  const preview = useQuery({ ...scoreQuery(form, version, answers), enabled: Boolean(edit) });
  const score = edit ? preview.data?.score : stored;
  const asked = (it: Question) =>
    edit ? !it.conditionKey || preview.data?.askedKeys.includes(it.key) : answers.some(({ key }) => key === it.key);
  const write = locked ? undefined : edit;
  const questions = form.groups.flatMap((it) => it.questions);
  const setAnswers = edit && ((it: Answer[]) => edit({ answers: it }));
  const offer = modelDraft && setAnswers && { draft: modelDraft, answers, change: setAnswers };
  const locate = (it: DraftAnswer) =>
    it.recording > 0 ? seek?.(it.recording, Number(it.offsetMs)) : showMessage?.(it.messageNumber);
  const below = (question: Question) => offer && <DraftedAnswer {...offer} question={question} locate={locate} />;
  return (
    <div className="sheet">
      <div className="heading">
        <h2>{t('scoring.score')}</h2>
        <span className="small quiet">{t('scoring.version', { title: form.title, version })}</span>
      </div>
      <Total form={form} score={score} />
      {edit && <Late of={preview} />}
      {offer && <DraftStatus {...offer} asked={questions.filter(asked)} />}
      <Questions {...{ form, score, answers, asked, locked, below }} change={setAnswers} />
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
