import './quality.css';

import { useMutation, useQuery } from '@tanstack/react-query';
import { Link, useParams } from '@tanstack/react-router';
import { useRef, useState, type ReactNode } from 'react';

import { useNames } from '../../api/names';
import { absent } from '../../api/problem';
import { evaluationDraftQuery, useMayHaveDrafts } from '../../api/quality/drafts';
import {
  appealForClient,
  assignmentsQuery,
  cancel,
  coach,
  evaluationQuery,
  revise,
  submit,
  type Evaluation,
  type Form,
} from '../../api/quality/evaluations';
import { Missing } from '../../app/routes/Missing';
import { useMay } from '../../app/session';
import { useTitle } from '../../app/title';
import { useFormats, useText } from '../../i18n/text';
import { Action } from '../../parts/Action';
import { Late } from '../../parts/Late';
import { Failed } from '../../parts/Why';
import { Conversation } from './Conversation';
import { EvaluationLink, stateOf } from './Evaluations';
import { FormSheet } from './FormSheet';
import { useAuthor, useDraft, useRefreshing, useReviewing } from './hooks';
import type { Seeker } from './player/Player';
import { AppealAction, CommentField, commentIn, kindOf, Review, standing } from './Review';

/** One evaluation beside its conversation. An evaluator scores it here, and a client reads it. */
export function EvaluationPage(): ReactNode {
  const t = useText();
  useTitle(t('scoring.evaluation'));
  const { company, contact, evaluation } = useParams({ from: '/$company/quality/$contact/$evaluation' });
  const read = useQuery(
    evaluationQuery({ companyId: company, contactId: contact, evaluationId: evaluation }, useMay('evaluate')),
  );
  if (absent(read.error)) return <Missing />;
  if (read.data?.form) return <Loaded key={draftId(read.data)} of={read.data} form={read.data.form} />;
  return (
    <main id="main" className="page">
      <h1>{t('scoring.evaluation')}</h1>
      <Late of={read} />
    </main>
  );
}

/** A draft ends with the answers that it began from, so that it cannot undo a colleague's change. */
const draftId = (it: Evaluation) => `${it.evaluationId}-${it.revision}-${it.openReviews[0] ?? ''}`;

function Loaded({ of, form }: { of: Evaluation; form: Form }): ReactNode {
  const t = useText();
  const { dayTime, date } = useFormats();
  const name = useNames(of.companyId);
  const [author, refreshing, evaluates] = [useAuthor(), useRefreshing(), useMay('evaluate')];
  const player = useRef<Seeker>(null);
  const { draft, unsaved, edit, forget } = useDraft(`${draftId(of)}-${of.state}`, standing(of));
  const scores = evaluates && (of.state === 'EVALUATION_STATE_ASSIGNED' || of.state === 'EVALUATION_STATE_SUBMITTED');
  const modelDraft = useQuery({ ...evaluationDraftQuery(of), enabled: useMayHaveDrafts(of.companyId, scores) }).data;
  const [quotedMessage, showMessage] = useState<string>();
  const [correcting, setCorrecting] = useState(unsaved && !scores);
  const correctable = evaluates && of.availableReviews.includes('REVIEW_KIND_CORRECTION');
  const corrects = correctable && correcting;
  const review = corrects ? 'REVIEW_KIND_CORRECTION' : evaluates && of.openReviews[0];
  const [appeals, reviewing] = [useMay('appeal'), useReviewing()];
  const appealable = of.availableReviews.some(
    (it) => it === 'REVIEW_KIND_CLIENT_APPEAL' || (evaluates && it === 'REVIEW_KIND_AGENT_APPEAL'),
  );
  const toggleCorrection = () => {
    forget();
    setCorrecting(!correcting);
  };
  const saving = useMutation({
    mutationFn: (released: boolean) => refreshing(submit(of, author, draft, released)),
    onSuccess: forget,
  });
  const locked = standing(of)
    .answers.map((it) => it.key)
    .filter((key) => !corrects && !of.appeal?.keys.includes(key));
  const shown = scores || review ? draft : standing(of);
  const agent = name(of.agentId);
  return (
    <main id="main" className="split evaluation">
      <div className="page">
        <div className="heading">
          <p className="small quiet">
            <Link to="/$company/quality" params={{ company: of.companyId }}>
              {t('nav.quality')}
            </Link>{' '}
            / {t('scoring.target', { target: of.target || 'sample' })} · {t('scoring.state', { state: stateOf(of) })}
          </p>
          {evaluates && <Neighbours of={of} />}
        </div>
        <h1>{t('scoring.title', { agent, company: name(of.companyId) })}</h1>
        <p className="quiet">
          {name(of.queueId)} · {dayTime(of.endedAtMs)}
        </p>
        <Conversation
          of={of}
          assessment={shown}
          edit={scores ? edit : undefined}
          player={player}
          found={quotedMessage}
        />
      </div>
      <aside aria-label={t('scoring.score')}>
        <FormSheet
          form={form}
          version={of.formVersion}
          assessment={shown}
          score={of.score}
          edit={scores || review ? edit : undefined}
          locked={review ? locked : undefined}
          seek={(recording, ms) => player.current?.seek(recording, ms)}
          showMessage={showMessage}
          modelDraft={scores ? modelDraft : undefined}
        />
        <Review of={of} />
        {corrects && <p className="review">{t('review.hint')}</p>}
        <div className="acts">
          {scores && (
            <>
              <button type="button" className="main" disabled={saving.isPending} onClick={() => saving.mutate(true)}>
                {t('scoring.release', { agent })}
              </button>
              <button type="button" disabled={saving.isPending || !unsaved} onClick={() => saving.mutate(false)}>
                {t(unsaved || of.state === 'EVALUATION_STATE_ASSIGNED' ? 'scoring.saveDraft' : 'scoring.draftSaved')}
              </button>
              <Action
                title={t('scoring.cancel')}
                effect={t('scoring.cancelEffect')}
                signed={false}
                act={() => refreshing(cancel(of, author))}
              />
            </>
          )}
          {review && (
            <Action
              main
              title={t(corrects ? 'review.save' : 'scoring.decide')}
              effect={`${t('scoring.decideEffect', { kind: kindOf(review) })} ${t('review.readers', { kind: kindOf(review) })}`}
              signed={false}
              act={(_, fields) => reviewing(revise(of, author, draft.answers, commentIn(fields))).then(forget)}
            >
              <CommentField label={t(corrects ? 'action.reason' : 'scoring.grounds')} />
            </Action>
          )}
          {correctable && (
            <button type="button" onClick={toggleCorrection}>
              {t(correcting ? 'review.discard' : 'review.correct')}
            </button>
          )}
          {appeals && (
            <AppealAction
              of={of}
              kind="REVIEW_KIND_CLIENT_APPEAL"
              send={(keys, grounds) => appealForClient(of, author, keys, grounds)}
            />
          )}
          {evaluates && of.appealUntilMs !== '0' && (
            <Action
              title={t('scoring.coach')}
              effect={t('scoring.coachEffect')}
              signed={false}
              act={(_, fields) => refreshing(coach(of, author, commentIn(fields)))}
            >
              <CommentField label={t('scoring.note')} />
            </Action>
          )}
        </div>
        <Failed of={saving} />
        <p className="small quiet">
          {scores ? t('scoring.mayAppeal') : appealable && t('scoring.appealUntil', { date: date(of.appealUntilMs) })}
        </p>
      </aside>
    </main>
  );
}

/** The open evaluations before and after this one, which may have left the list by now. */
function Neighbours({ of }: { of: Evaluation }): ReactNode {
  const t = useText();
  const open = useQuery(assignmentsQuery()).data ?? [];
  const place = open.findIndex((it) => it.evaluationId === of.evaluationId);
  const [previous, next] = place < 0 ? [undefined, open[0]] : [open[place - 1], open[place + 1]];
  return (
    <p className="acts">
      {place >= 0 && (
        <span className="small quiet">{t('scoring.place', { place: place + 1, count: open.length })}</span>
      )}
      {previous && <EvaluationLink of={previous}>{t('scoring.previous')}</EvaluationLink>}
      {next && <EvaluationLink of={next}>{t('scoring.next')}</EvaluationLink>}
    </p>
  );
}
