import './quality.css';

import { useMutation, useQuery } from '@tanstack/react-query';
import { useParams } from '@tanstack/react-router';
import { useRef, type ReactNode } from 'react';

import { useNames } from '../../api/names';
import { absent } from '../../api/problem';
import {
  calibrationQuery,
  closeCalibration,
  scoreCalibration,
  type Calibration,
  type Form,
  type Question,
} from '../../api/quality/evaluations';
import { Missing } from '../../app/routes/Missing';
import { useMay } from '../../app/session';
import { useTitle } from '../../app/title';
import { useText } from '../../i18n/text';
import { Action } from '../../parts/Action';
import { DataTable, type Column } from '../../parts/DataTable';
import { Late } from '../../parts/Late';
import { Failed } from '../../parts/Why';
import { Conversation } from './Conversation';
import { FormSheet } from './FormSheet';
import { authorOf, useAuthor, useDraft, useRefreshing, useShare } from './hooks';
import type { Seeker } from './player/Player';
import { useChoices } from './Questions';

/** One contact that several people score. Each sees the others' answers once it is closed. */
export function CalibrationPage(): ReactNode {
  const t = useText();
  useTitle(t('calibration.title'));
  const { company, contact, calibration } = useParams({ from: '/$company/quality/$contact/calibrations/$calibration' });
  const read = useQuery(
    calibrationQuery({ companyId: company, contactId: contact, calibrationId: calibration }, useAuthor()),
  );
  if (absent(read.error)) return <Missing />;
  if (read.data?.form) return <Loaded key={calibration} of={read.data} form={read.data.form} />;
  return (
    <main id="main" className="page">
      <h1>{t('calibration.title')}</h1>
      <Late of={read} />
    </main>
  );
}

function Loaded({ of, form }: { of: Calibration; form: Form }): ReactNode {
  const t = useText();
  const name = useNames(of.companyId);
  const [author, refreshing, evaluates] = [useAuthor(), useRefreshing(), useMay('evaluate')];
  const player = useRef<Seeker>(null);
  // While it is open, the only entry is the reader's own.
  const entry = of.closed ? of.entries.find((it) => it.author === of.author) : of.entries[0];
  const { draft, unsaved, edit, forget } = useDraft(`${of.calibrationId}-${of.closed}`, entry?.assessment);
  const saving = useMutation({ mutationFn: () => refreshing(scoreCalibration(of, author, draft)), onSuccess: forget });
  const editing = of.closed ? undefined : edit;
  return (
    <main id="main" className="split evaluation">
      <div className="page">
        <h1>{t('calibration.of', { agent: name(of.agentId) })}</h1>
        <p className="quiet">
          {t(of.closed ? 'calibration.closedLead' : 'calibration.lead', {
            count: of.participantCount,
            author: authorOf(of),
          })}
        </p>
        {of.closed && <Agreement of={of} form={form} />}
        <Conversation of={of} assessment={draft} edit={editing} player={player} />
      </div>
      <aside aria-label={t('scoring.score')}>
        <FormSheet
          form={form}
          version={of.formVersion}
          assessment={draft}
          score={entry?.score}
          edit={editing}
          seek={(recording, ms) => player.current?.seek(recording, ms)}
        />
        {!of.closed && (
          <div className="acts">
            <button
              type="button"
              className="main"
              disabled={saving.isPending || !unsaved}
              onClick={() => saving.mutate()}
            >
              {t(entry && !unsaved ? 'calibration.submitted' : 'calibration.submit')}
            </button>
            {evaluates && (
              <Action
                title={t('calibration.close')}
                effect={t('calibration.closeEffect')}
                signed={false}
                act={() => refreshing(closeCalibration(of, author))}
              />
            )}
          </div>
        )}
        <Failed of={saving} />
      </aside>
    </main>
  );
}

/** Every participant's answer to each question, the reference first. */
function Agreement({ of, form }: { of: Calibration; form: Form }): ReactNode {
  const t = useText();
  const [choices, share] = [useChoices(), useShare()];
  const entries = of.entries.toSorted(
    (one, other) => Number(other.author === of.author) - Number(one.author === of.author),
  );
  const said = (entry: Calibration['entries'][number] | undefined, question: Question) => {
    const given = entry?.assessment?.answers.find((it) => it.key === question.key);
    return (given && choices(question).find(([points]) => points === given.pointCount)?.[1]) ?? '–';
  };
  const questions = form.groups.flatMap((it) => it.questions);
  const columns: Column<Question>[] = [
    { id: 'question', title: t('scoring.question'), cell: (it) => it.text },
    ...entries.map((entry) => ({
      id: `by ${entry.author}`,
      title: entry.author === of.author ? t('calibration.reference', { author: authorOf(entry) }) : authorOf(entry),
      cell: (it: Question) => (
        <span className={said(entry, it) === said(entries[0], it) ? '' : 'short'}>{said(entry, it)}</span>
      ),
      // The text of a choice must wrap, and a figure does not.
      figure: questions.every((it) => it.choices.length === 0),
    })),
    {
      id: 'agreeing',
      title: t('calibration.agreeing'),
      cell: (it) =>
        t('scoring.place', {
          place: of.questions.find(({ key }) => key === it.key)?.agreeingCount ?? 0,
          count: entries.length - 1,
        }),
      figure: true,
    },
  ];
  const totals = entries.map((it) => [
    `by ${it.author}`,
    `${share(it.score?.basisPoints)} / ${share(it.agreementBasisPoints)}`,
  ]);
  return (
    <>
      <DataTable
        label={t('calibration.agreeing')}
        columns={columns}
        rows={questions}
        id={(it) => it.key}
        total={{ question: t('calibration.totals'), ...Object.fromEntries(totals) }}
      />
      {entries.slice(1).map(
        (it) =>
          it.assessment?.feedback && (
            <p key={it.author} className="said">
              <b>{authorOf(it)}:</b> {it.assessment.feedback}
            </p>
          ),
      )}
    </>
  );
}
