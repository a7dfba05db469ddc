import { useQuery } from '@tanstack/react-query';
import { useId, type ReactNode } from 'react';

import {
  scoreQuery,
  type Answer,
  type Assessment,
  type Form,
  type Question,
  type Score,
} from '../../api/quality/evaluations';
import { duration } from '../../format/duration';
import { useFormats, useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { useShare } from './hooks';

interface Props {
  form: Form;
  version: number;
  assessment: Assessment;
  /** The stored score. While answers can change, the server scores each change instead. */
  score?: Score | undefined;
  edit?: ((change: Partial<Assessment>) => void) | undefined;
  /** In an appeal, the questions whose answers stand. The comments stand too. */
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
  const answer = (given: Answer) => edit?.({ answers: [...answers.filter((it) => it.key !== given.key), given] });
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
      {[...form.groups.entries()].map(([index, group]) => (
        <section key={index} aria-label={group.title}>
          <div className="heading">
            <h3>{group.title}</h3>
            <span className="small quiet">
              {t(form.shares ? 'scoring.groupShare' : 'scoring.groupPoints', {
                points: score?.groups[index]?.pointCount ?? 0,
                most: score?.groups[index]?.pointCountMax ?? 0,
                weight: group.weight,
              })}
            </span>
          </div>
          {group.questions.filter(asked).map((it) => (
            <QuestionRow
              key={it.key}
              of={it}
              given={answers.find(({ key }) => key === it.key)}
              answer={edit && !locked?.includes(it.key) ? answer : undefined}
            />
          ))}
        </section>
      ))}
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

function Total({ form, score }: { form: Form; score: Score | undefined }): ReactNode {
  const t = useText();
  const share = useShare();
  const { shortPercent } = useFormats();
  return (
    <div className="total" role="status">
      <b>{share(score?.basisPoints)}</b>
      {score?.basisPoints !== undefined && (
        <p className="small">
          <span className={`outcome ${score.passed ? 'kept' : 'lost'}`}>
            {t(score.passed ? 'scoring.passed' : 'scoring.failed', {
              needed: shortPercent(form.passBasisPoints / 10_000),
            })}
          </span>
          <br />
          <span className="quiet">
            {score.fatal
              ? t('scoring.fatalError', { score: share(score.beforeFatalBasisPoints) })
              : score.criticalBasisPoints !== undefined &&
                t(score.errors.length > 0 ? 'scoring.criticalError' : 'scoring.noCriticalError', {
                  score: share(score.criticalBasisPoints),
                })}
          </span>
        </p>
      )}
    </div>
  );
}

/** The answers that a question takes, as their points and words. N/A has no points. */
export function useChoices(): (of: Question) => [number | undefined, string][] {
  const t = useText();
  return ({ answer, pointCountMax: best, optional }) => {
    const yes = answer === 'ANSWER_KIND_NO' ? 0 : best;
    const choices: [number | undefined, string][] =
      answer === 'ANSWER_KIND_SCALE'
        ? Array.from({ length: best + 1 }, (_, points) => [points, String(points)])
        : [
            [yes, t('scoring.yes')],
            [best - yes, t('scoring.no')],
          ];
    return optional ? [...choices, [undefined, t('scoring.notApplicable')]] : choices;
  };
}

function QuestionRow(props: {
  of: Question;
  given: Answer | undefined;
  answer: ((given: Answer) => void) | undefined;
}): ReactNode {
  const { of, given, answer } = props;
  const t = useText();
  const id = useId();
  const choices = useChoices()(of);
  const remarks = [
    of.critical !== 'ERROR_CLASS_UNSPECIFIED' &&
      t('scoring.critical', { kind: of.critical.replace('ERROR_CLASS_', '') }),
    of.fatal && t('scoring.fatal'),
  ];
  return (
    <div className="question">
      <div>
        <span id={id}>{of.text}</span>
        <p className="small quiet">{remarks.filter(Boolean).join(' · ')}</p>
      </div>
      <fieldset className="segments" aria-labelledby={id} disabled={!answer}>
        {choices.map(([pointCount, word]) => (
          <label key={word} className={pointCount === 0 && of.answer !== 'ANSWER_KIND_SCALE' ? 'failing' : undefined}>
            <input
              type="radio"
              name={id}
              checked={given !== undefined && given.pointCount === pointCount}
              onChange={() => answer?.({ key: of.key, pointCount } as Answer)}
            />
            {word}
          </label>
        ))}
      </fieldset>
    </div>
  );
}
