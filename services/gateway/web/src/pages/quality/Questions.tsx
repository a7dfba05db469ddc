/** The score and the questions of a form, in an evaluation and in the editor's preview. */

import { useId, type ReactNode } from 'react';

import type { Answer, Form, Question, Score } from '../../api/quality/evaluations';
import { useFormats, useText } from '../../i18n/text';
import { useShare } from './hooks';

export function Total({ form, score }: { form: Form; score: Score | undefined }): ReactNode {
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

interface Props {
  form: Form;
  score: Score | undefined;
  answers: Answer[];
  asked: (question: Question) => boolean | undefined;
  /** Absent when the answers cannot change. */
  change: ((answers: Answer[]) => void) | undefined;
  /** The questions whose answers stand. */
  locked?: string[] | undefined;
  /** What stands below a question's answers. */
  below?: ((question: Question) => ReactNode) | undefined;
}

export function Questions({ form, score, answers, asked, change, locked, below }: Props): ReactNode {
  const t = useText();
  const answer = (given: Answer) => change?.([...answers.filter((it) => it.key !== given.key), given]);
  return [...form.groups.entries()].map(([index, group]) => (
    <section key={index} aria-label={group.title}>
      <div className="heading">
        <h3 className="token">{group.title}</h3>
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
          answer={change && !locked?.includes(it.key) ? answer : undefined}
        >
          {below?.(it)}
        </QuestionRow>
      ))}
    </section>
  ));
}

/** The answers that a question takes, as their points and words. N/A has no points. */
export function useChoices(): (of: Question) => [number | undefined, string][] {
  const t = useText();
  const scored = ({ answer, choices, pointCountMax: best }: Question): [number, string][] => {
    if (answer === 'ANSWER_KIND_CHOICE') return choices.map((it) => [it.pointCount, it.text]);
    if (answer === 'ANSWER_KIND_SCALE') return Array.from({ length: best + 1 }, (_, it) => [it, String(it)]);
    const yes = answer === 'ANSWER_KIND_NO' ? 0 : best;
    return [
      [yes, t('scoring.yes')],
      [best - yes, t('scoring.no')],
    ];
  };
  return (of) => (of.optional ? [...scored(of), [undefined, t('scoring.notApplicable')]] : scored(of));
}

function QuestionRow(props: {
  of: Question;
  given: Answer | undefined;
  answer: ((given: Answer) => void) | undefined;
  children: ReactNode;
}): ReactNode {
  const { of, given, answer, children } = props;
  const t = useText();
  const id = useId();
  const choices = useChoices()(of);
  const listed = of.answer === 'ANSWER_KIND_CHOICE';
  const failing = (points = of.pointCountMax) => of.answer !== 'ANSWER_KIND_SCALE' && points < of.pointCountMax;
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
      <fieldset className={listed ? 'choice-list' : 'segments'} aria-labelledby={id} disabled={!answer}>
        {choices.map(([pointCount, word]) => (
          <label key={pointCount ?? 'none'} className={failing(pointCount) ? 'failing' : undefined}>
            <input
              type="radio"
              name={id}
              checked={given !== undefined && given.pointCount === pointCount}
              onChange={() => answer?.({ key: of.key, pointCount } as Answer)}
            />
            {word}
            {listed && pointCount !== undefined && (
              <span className="quiet" aria-hidden>
                {pointCount}
              </span>
            )}
          </label>
        ))}
      </fieldset>
      {children}
      {of.guidance && (
        <details className="guidance small">
          <summary aria-describedby={id}>{t('scoring.guidance')}</summary>
          <p className="said">{of.guidance}</p>
        </details>
      )}
    </div>
  );
}
