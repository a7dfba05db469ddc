/** A model's answers on the evaluation page. They join the evaluator's answers only through `confirm`. */

import type { ReactNode } from 'react';

import type { DraftAnswer, EvaluationDraft } from '../../api/quality/drafts';
import type { Answer, Question } from '../../api/quality/evaluations';
import { duration } from '../../format/duration';
import { useText } from '../../i18n/text';
import { useChoices } from '../quality/Questions';
import { DraftMark } from './DraftMark';

interface Shared {
  draft: EvaluationDraft;
  /** The evaluator's answers. */
  answers: Answer[];
  change: (answers: Answer[]) => void;
}

const confirm = ({ answers, change }: Shared, drafted: DraftAnswer[]) =>
  change([
    ...answers.filter(({ key }) => !drafted.some((it) => it.key === key)),
    ...drafted.map(({ key, pointCount }) => ({ key, pointCount }) as Answer),
  ]);

/** The draft's state, and the button that confirms the drafts of the unanswered questions among `asked`. */
export function DraftStatus(props: Shared & { asked: Question[] }): ReactNode {
  const { draft, answers, asked } = props;
  const t = useText();
  if (draft.state === 'DRAFT_STATE_WAITING') return <p className="small quiet">{t('drafts.answersWaiting')}</p>;
  if (draft.state === 'DRAFT_STATE_FAILED') {
    const cause = t('drafts.failure', { failure: draft.failure });
    return <p className="small quiet">{t('drafts.failed', { cause })}</p>;
  }
  const offered = draft.answers.filter(({ key }) => asked.some((it) => it.key === key));
  const open = offered.filter(({ key }) => !answers.some((it) => it.key === key));
  if (offered.length === 0) return null;
  return (
    <p className="acts small">
      <span className="quiet">{t('drafts.notCounted')}</span>
      <button type="button" className="link" disabled={open.length === 0} onClick={() => confirm(props, open)}>
        {t('drafts.confirmAll', { count: open.length })}
      </button>
    </p>
  );
}

/** The model's answer to a question, if one is offered. `locate` goes to its quotation. */
export function DraftedAnswer(props: Shared & { question: Question; locate: (it: DraftAnswer) => void }): ReactNode {
  const { draft, answers, question, locate } = props;
  const t = useText();
  const choices = useChoices()(question);
  const drafted = draft.answers.find((it) => it.key === question.key);
  if (!drafted) return null;
  const { key, pointCount, recording, offsetMs, messageNumber, quotation } = drafted;
  const confirmed = answers.some((it) => it.key === key && it.pointCount === pointCount);
  const action = t(confirmed ? 'drafts.confirmed' : 'drafts.confirm');
  return (
    <div className="drafted-answer small">
      <p>
        <DraftMark /> <b>{choices.find(([points]) => points === pointCount)?.[1]}</b>
      </p>
      {/* A disabled button would lose the focus. */}
      <button
        type="button"
        aria-label={`${action}: ${question.text}`}
        aria-disabled={confirmed}
        onClick={() => confirmed || confirm(props, [drafted])}
      >
        {action}
      </button>
      <p>
        <button type="button" className="link" onClick={() => locate(drafted)}>
          {recording > 0
            ? t('drafts.atTime', { recording, time: duration(Number(offsetMs)) })
            : t('drafts.inMessage', { number: messageNumber })}
        </button>{' '}
        <q>{quotation}</q>
      </p>
    </div>
  );
}
