import './quality.css';

import { useMutation, useQuery } from '@tanstack/react-query';
import { useNavigate, useSearch } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { useNames } from '../../api/names';
import { appeal, type Evaluation } from '../../api/quality/evaluations';
import { enterContest, ownQualityQuery, type Standing } from '../../api/quality/figures';
import { useNow } from '../../app/now';
import { Missing } from '../../app/routes/Missing';
import { useMay, useSession } from '../../app/session';
import { useTitle } from '../../app/title';
import { useFormats, useText } from '../../i18n/text';
import { Action } from '../../parts/Action';
import { Late } from '../../parts/Late';
import { Failed } from '../../parts/Why';
import { ContestCard } from './Contests';
import { FormSheet } from './FormSheet';
import { useRefreshing, useShare } from './hooks';
import { KpiParts } from './KpiParts';
import { MonthSelect, useMonths } from './MonthSelect';
import { CommentField, commentIn, Review, standing } from './Review';

const PAGE = '/my-quality';

/** An agent's own month: how the KPI came about, the evaluations, and contests. */
export function MyQuality(): ReactNode {
  const t = useText();
  useTitle(t('nav.myQuality'));
  const [search, navigate, months] = [useSearch({ from: PAGE }), useNavigate({ from: PAGE }), useMonths()];
  const month = search.month ?? months[0] ?? '';
  const [{ agentId = '' }, refreshing, now] = [useSession(), useRefreshing(), useNow(60_000)];
  const allowed = useMay('ownQuality') && agentId !== '';
  const read = useQuery({ ...ownQualityQuery(agentId, month), enabled: allowed });
  const entering = useMutation({
    mutationFn: (it: Standing) => refreshing(enterContest(agentId, it.contest?.contestId ?? '', !it.entered)),
  });
  if (!allowed) return <Missing />;
  const { kpi, evaluations = [], contests = [] } = read.data ?? {};
  return (
    <main id="main" className="page quality">
      <div className="heading">
        <h1>{t('nav.myQuality')}</h1>
        <MonthSelect value={month} pick={(it) => void navigate({ search: { month: it } })} />
      </div>
      <Late of={read} />
      {kpi ? <KpiParts of={kpi} /> : read.data && <p className="lead quiet">{t('kpi.noneOwn')}</p>}
      <section>
        <h2>{t('scoring.evaluations')}</h2>
        {read.data && evaluations.length === 0 && <p className="quiet">{t('scoring.noEvaluations')}</p>}
        {evaluations.map((it) => (
          <OwnEvaluation key={it.evaluationId} of={it} open={!it.appeal && now <= Number(it.appealUntilMs)} />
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

/** `open` says whether it can still be appealed. */
function OwnEvaluation({ of, open }: { of: Evaluation; open: boolean }): ReactNode {
  const t = useText();
  const [name, share, refreshing, { dayTime, date }] = [useNames(), useShare(), useRefreshing(), useFormats()];
  if (!of.form) return null;
  const assessment = standing(of);
  const answered = of.form.groups
    .flatMap((it) => it.questions)
    .filter((it) => assessment.answers.some(({ key }) => key === it.key));
  return (
    <details className="own-evaluation">
      <summary>
        <b>{share(of.score?.basisPoints)}</b> · {name(of.queueId)} · {dayTime(of.endedAtMs)}
        {of.target && ` · ${t('scoring.uncounted')}`}
        {of.notes.length > 0 && ` · ${t('scoring.notes')}`}
      </summary>
      <FormSheet form={of.form} version={of.formVersion} assessment={assessment} score={of.score} />
      <Review of={of} />
      {open && (
        <div className="acts">
          <Action
            title={t('scoring.appeal')}
            effect={t('scoring.appealEffect', { date: date(of.appealUntilMs) })}
            signed={false}
            act={(_, fields) => refreshing(appeal(of, fields.getAll('key').map(String), commentIn(fields)))}
          >
            <fieldset>
              <legend>{t('scoring.appealQuestions')}</legend>
              {answered.map((it) => (
                <label key={it.key} className="choice">
                  <input type="checkbox" name="key" value={it.key} />
                  {it.text}
                </label>
              ))}
            </fieldset>
            <CommentField label={t('scoring.grounds')} />
          </Action>
        </div>
      )}
    </details>
  );
}
