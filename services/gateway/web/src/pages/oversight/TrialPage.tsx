import './oversight.css';

import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useParams } from '@tanstack/react-router';
import { useMemo, type ReactNode } from 'react';

import { decideTrial, trialQuery, type Criterion, type Trial } from '../../api/oversight';
import { absent } from '../../api/problem';
import { Missing } from '../../app/routes/Missing';
import { useMay } from '../../app/session';
import { useTitle } from '../../app/title';
import { duration } from '../../format/duration';
import { useFormats, useText } from '../../i18n/text';
import { Action } from '../../parts/Action';
import { DataTable, type Column } from '../../parts/DataTable';
import { DayField } from '../../parts/DateField';
import { Late } from '../../parts/Late';
import { Comment, Defects } from './Defects';

const VERDICTS = ['TRIAL_VERDICT_GO_ON', 'TRIAL_VERDICT_EXTEND', 'TRIAL_VERDICT_STOP'] as const;

/** A client's trial: its exit criteria, its defects, and what the client decided on which figures. */
export function TrialPage(): ReactNode {
  const t = useText();
  const { calendarDay, dayTime } = useFormats();
  const { company } = useParams({ from: '/$company/agreement/trial' });
  useTitle(t('trial.title'));
  const read = useQuery(trialQuery(company));
  if (absent(read.error)) return <Missing />;
  const trial = read.data?.trialId ? read.data : undefined;
  const met = trial?.criteria.filter((it) => it.met).length ?? 0;
  return (
    <main id="main" className="page oversight">
      <h1>{trial ? t('trial.met', { met, count: trial.criteria.length }) : t('trial.title')}</h1>
      <Late of={read} />
      {read.data && !trial && <p className="lead quiet">{t('trial.none')}</p>}
      {trial && (
        <>
          <p className="lead quiet">
            {t(trial.ended ? 'trial.ran' : 'trial.runs', {
              from: calendarDay(trial.firstDate),
              to: calendarDay(trial.lastDate),
            })}
          </p>
          <section>
            <Criteria label={t('trial.criteria')} of={trial.criteria} />
            {!trial.ended && <Verdicts company={company} of={trial} />}
          </section>
          <Defects company={company} of={trial} />
          {trial.decisions.length > 0 && (
            <section>
              <h2>{t('trial.decisions')}</h2>
              {trial.decisions.map((it) => (
                <article key={it.decidedAtMs}>
                  <h3>
                    {t('trial.decided', {
                      verdict: it.verdict,
                      author: it.authorName || it.author,
                      at: dayTime(it.decidedAtMs),
                      day: calendarDay(it.lastDate),
                    })}
                  </h3>
                  {it.comment && <p className="said">{it.comment}</p>}
                  <details>
                    <summary>{t('trial.frozen')}</summary>
                    <Criteria label={`${t('trial.frozen')}, ${dayTime(it.decidedAtMs)}`} of={it.criteria} />
                  </details>
                </article>
              ))}
            </section>
          )}
        </>
      )}
    </main>
  );
}

function Criteria({ label, of }: { label: string; of: Criterion[] }): ReactNode {
  const t = useText();
  const { number, shortPercent } = useFormats();
  const columns = useMemo((): Column<Criterion>[] => {
    const figure = ({ unit }: Criterion, value: string) =>
      unit === 'share' ? shortPercent(Number(value) / 10_000) : unit === 'ms' ? duration(Number(value)) : number(value);
    return [
      { id: 'name', title: t('trial.criterion'), cell: (it) => it.term || t('trial.kind', { kind: it.kind }) },
      {
        id: 'target',
        title: t('trial.target'),
        cell: (it) => `${it.moreIsBetter ? '≥ ' : it.targetNumber === '0' ? '' : '≤ '}${figure(it, it.targetNumber)}`,
        figure: true,
      },
      {
        id: 'value',
        title: t('trial.value'),
        cell: (it) => (it.measured ? figure(it, it.valueNumber) : '–'),
        figure: true,
      },
      {
        id: 'met',
        title: t('term.state'),
        cell: (it) => (
          <span className={`outcome ${it.met ? 'kept' : 'lost'}`}>{t(it.met ? 'trial.isMet' : 'trial.notMet')}</span>
        ),
      },
    ];
  }, [t, number, shortPercent]);
  return <DataTable label={label} columns={columns} rows={of} id={(it) => `${it.kind} ${it.term}`} />;
}

function Verdicts({ company, of }: { company: string; of: Trial }): ReactNode {
  const t = useText();
  const queries = useQueryClient();
  if (!useMay('judge')) return null;
  return (
    <div className="acts">
      {VERDICTS.map((verdict) => (
        <Action
          key={verdict}
          title={t('trial.verdict', { verdict })}
          effect={t(verdict === 'TRIAL_VERDICT_EXTEND' ? 'trial.extendEffect' : 'trial.endEffect')}
          signed={false}
          act={async (_, fields) => {
            const [lastDate = '', comment = ''] = ['lastDate', 'comment'].map((it) => String(fields.get(it) ?? ''));
            await decideTrial(company, { trialId: of.trialId, verdict, lastDate, comment });
            await queries.invalidateQueries(trialQuery(company));
          }}
        >
          {verdict === 'TRIAL_VERDICT_EXTEND' && <DayField name="lastDate" label={t('trial.lastDay')} isRequired />}
          <Comment />
        </Action>
      ))}
    </div>
  );
}
