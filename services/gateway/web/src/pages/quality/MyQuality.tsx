import './quality.css';

import { useMutation, useQuery } from '@tanstack/react-query';
import { Link, useNavigate, useSearch } from '@tanstack/react-router';
import { useRef, useState, type ReactNode } from 'react';

import { useNames } from '../../api/names';
import { appeal, type Evaluation } from '../../api/quality/evaluations';
import { enterContest, ownQualityQuery, type Standing } from '../../api/quality/figures';
import { useNow } from '../../app/now';
import { Missing } from '../../app/routes/Missing';
import { useMay, useSession } from '../../app/session';
import { useTitle } from '../../app/title';
import { useFormats, useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { Failed } from '../../parts/Why';
import { ContestCard } from './Contests';
import { FormSheet } from './FormSheet';
import { useRefreshing, useShare } from './hooks';
import { KpiParts } from './KpiParts';
import { MonthSelect, useMonths } from './MonthSelect';
import { OwnCall, OwnThread } from './OwnConversation';
import type { Seeker } from './player/Player';
import { AppealAction, kindOf, Review, standing } from './Review';

const PAGE = '/my-quality';

/** An agent's own month: how the KPI came about, the evaluations, and contests. */
export function MyQuality(): ReactNode {
  const t = useText();
  useTitle(t('nav.myQuality'));
  const [search, navigate, months] = [useSearch({ from: PAGE }), useNavigate({ from: PAGE }), useMonths()];
  const month = search.month ?? months[0] ?? '';
  const [{ agentId = '' }, refreshing, now] = [useSession(), useRefreshing(), useNow(60_000)];
  const formats = useFormats();
  const allowed = useMay('ownQuality') && agentId !== '';
  const read = useQuery({ ...ownQualityQuery(agentId, month), enabled: allowed });
  const entering = useMutation({
    mutationFn: (it: Standing) => refreshing(enterContest(agentId, it.contest?.contestId ?? '', !it.entered)),
  });
  if (!allowed) return <Missing />;
  const { kpi, evaluations = [], contests = [], appealableMonths = [] } = read.data ?? {};
  return (
    <main id="main" className="page quality">
      <div className="heading">
        <h1>{t('nav.myQuality')}</h1>
        <MonthSelect value={month} pick={(it) => void navigate({ search: { month: it } })} />
      </div>
      <Late of={read} />
      {appealableMonths.map((it) => (
        <p key={it}>
          <Link to={PAGE} search={{ month: it }}>
            {t('review.otherMonth', { month: formats.month(it) })}
          </Link>
        </p>
      ))}
      {kpi ? <KpiParts of={kpi} /> : read.data && <p className="lead quiet">{t('kpi.noneOwn')}</p>}
      <section>
        <h2>{t('scoring.evaluations')}</h2>
        {read.data && evaluations.length === 0 && <p className="quiet">{t('scoring.noEvaluations')}</p>}
        {evaluations.map((it) => (
          <OwnEvaluation key={it.evaluationId} of={it} />
        ))}
      </section>
      {contests.length > 0 && (
        <section>
          <h2>{t('contest.list')}</h2>
          {contests.map((it) => (
            <ContestCard key={it.contest?.contestId} of={it}>
              {(it.entered || now < Number(it.contest?.toMs)) && (
                <button type="button" disabled={entering.isPending} onClick={() => entering.mutate(it)}>
                  {t(it.entered ? 'contest.leave' : 'contest.enter')}
                </button>
              )}
            </ContestCard>
          ))}
          <Failed of={entering} />
        </section>
      )}
    </main>
  );
}

function OwnEvaluation({ of }: { of: Evaluation }): ReactNode {
  const t = useText();
  const [name, share, { dayTime }] = [useNames(), useShare(), useFormats()];
  // Fetching the conversation is audited, so it waits until the agent opens the evaluation.
  const [open, setOpen] = useState(false);
  const player = useRef<Seeker>(null);
  if (!of.form) return null;
  const latest = of.reviews.at(-1);
  return (
    <details className="own-evaluation" onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>
        <b>{share(of.score?.basisPoints)}</b> · {name(of.queueId)} · {dayTime(of.endedAtMs)}
        {of.target && ` · ${t('scoring.uncounted')}`}
        {latest && ` · ${t('review.kind', { kind: kindOf(latest.kind) })}`}
        {of.notes.length > 0 && ` · ${t('scoring.notes')}`}
      </summary>
      <div>
        <div>{open && (of.threadId ? <OwnThread of={of} /> : <OwnCall of={of} player={player} />)}</div>
        <div>
          <FormSheet
            form={of.form}
            version={of.formVersion}
            assessment={standing(of)}
            score={of.score}
            seek={(recording, ms) => player.current?.seek(recording, ms)}
          />
          <Review of={of} />
          <div className="acts">
            <AppealAction of={of} kind="REVIEW_KIND_AGENT_APPEAL" send={(keys, grounds) => appeal(of, keys, grounds)} />
          </div>
        </div>
      </div>
    </details>
  );
}
