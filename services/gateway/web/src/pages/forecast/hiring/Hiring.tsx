import '../forecast.css';
import './hiring.css';

import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useNavigate, useSearch } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { useNames } from '../../../api/names';
import { staffGroupsQuery } from '../../../api/reports/forecast';
import { hiringQuery, type HiringClass, type HiringPlan } from '../../../api/workforce/hiring';
import { SettingsLink } from '../../../app/routes/SettingsLink';
import { useMay } from '../../../app/session';
import { useTitle } from '../../../app/title';
import { ServerText, Text, useText } from '../../../i18n/text';
import type { Column } from '../../../parts/DataTable';
import { Late } from '../../../parts/Late';
import { Rows } from '../../../parts/Rows';
import { GroupChoice } from '../GroupChoice';
import { Arrangements } from './Arrangements';
import { assumedIn, requestOf, type Assumed } from './assumptions';
import { AssumptionsForm } from './AssumptionsForm';
import { total, usePlanFormats } from './figures';
import { AgentsByMonth, MoneyByMonth } from './Months';

/** The agents that a staff group needs by month, the classes to hire, and what sharing saves. */
export function Hiring(): ReactNode {
  const t = useText();
  useTitle(t('hiring.title'));
  const search = useSearch({ from: '/operator/schedule/hiring' });
  const navigate = useNavigate({ from: '/schedule/hiring' });
  const read = useQuery(staffGroupsQuery);
  const groups = read.data?.staffGroups ?? [];
  const group = groups.find((it) => it.staffGroupId === search.group) ?? groups[0];
  return (
    <main id="main" className="page forecast hiring">
      <GroupChoice
        of={groups}
        value={group}
        pick={(id) => void navigate({ search: (old) => ({ ...old, group: id, money: undefined }), replace: true })}
      />
      {group ? <Plan key={group.staffGroupId} group={group.staffGroupId} /> : <h1>{t('hiring.title')}</h1>}
      <Late of={read} />
      {read.data && !group && (
        <p className="lead quiet">
          {t('whatIf.noGroup')} <SettingsLink to="planning">{t('setup.groups.add')}</SettingsLink>
        </p>
      )}
    </main>
  );
}

function Plan({ group }: { group: string }): ReactNode {
  const t = useText();
  const priced = useMay('margins');
  const search = useSearch({ from: '/operator/schedule/hiring' });
  const navigate = useNavigate({ from: '/schedule/hiring' });
  const assumed = assumedIn(search);
  const read = useQuery({
    ...hiringQuery(group, requestOf(assumed, priced), priced),
    placeholderData: keepPreviousData,
  });
  const calculate = (next: Assumed) => {
    if (JSON.stringify(next) === JSON.stringify(assumed)) void read.refetch({ cancelRefetch: false });
    const query = Object.fromEntries(Object.entries(next).map(([name, value]) => [name, value || undefined]));
    void navigate({ search: (old) => ({ ...old, group, ...query }), resetScroll: false });
  };
  const pickClient = (money: string | undefined) =>
    void navigate({ search: (old) => ({ ...old, money }), replace: true, resetScroll: false });
  const plan = read.data?.plan;
  return (
    <>
      <div className="advice" aria-live="polite">
        {plan ? <Advice of={plan} /> : <h1>{t('hiring.title')}</h1>}
      </div>
      <Late of={read} />
      <AssumptionsForm assumed={assumed} plan={plan} priced={priced} working={read.isFetching} calculate={calculate} />
      {plan && (
        <div aria-busy={read.isFetching}>
          <AgentsByMonth of={plan} />
          <Classes of={plan.classes} />
          {plan.currency && <MoneyByMonth of={plan} client={search.money} pick={pickClient} />}
          <Arrangements of={plan} />
          <Notes of={plan} />
        </div>
      )}
    </>
  );
}

/** What to do first, and the month that lacks most. */
function Advice({ of: { classes, months } }: { of: HiringPlan }): ReactNode {
  const t = useText();
  const name = useNames();
  const { calendarDay, list, month, fte } = usePlanFormats();
  const [first] = classes;
  const next = classes.filter((it) => it.startDate === first?.startDate);
  const queues = [...new Set(next.flatMap((it) => it.queueIds))];
  const short = months.filter((it) => Number(it.missingHundredths) > 0);
  const [worst] = short.toSorted((one, other) => Number(other.missingHundredths) - Number(one.missingHundredths));
  return (
    <>
      <h1>
        {first
          ? t('hiring.next', { count: total(next, (it) => it.agentCount), date: calendarDay(first.startDate) })
          : t(worst ? 'hiring.tooLate' : 'hiring.enough')}
      </h1>
      {first && (
        <p className="lead">
          {t('hiring.nextFor', { ready: calendarDay(first.readyDate), queues: list(queues.map(name)) })}{' '}
          {classes.length > next.length &&
            t('hiring.later', { count: classes.length, agents: total(classes, (it) => it.agentCount) })}
        </p>
      )}
      <p className={worst ? 'lead short missed' : 'lead quiet'}>
        {worst
          ? t('hiring.short', { count: short.length, month: month(worst.month), fte: fte(worst.missingHundredths) })
          : t('hiring.neverShort')}
      </p>
    </>
  );
}

function Classes({ of }: { of: HiringClass[] }): ReactNode {
  const t = useText();
  const name = useNames();
  const { calendarDay, list, number, shortMonth } = usePlanFormats();
  const columns: Column<HiringClass>[] = [
    { id: 'start', title: t('hiring.start'), cell: (it) => calendarDay(it.startDate) },
    { id: 'ready', title: t('hiring.ready'), cell: (it) => calendarDay(it.readyDate), wide: true },
    { id: 'agents', title: t('hiring.agents'), cell: (it) => number(it.agentCount), figure: true },
    {
      id: 'queues',
      title: t('forecast.queues'),
      cell: (it) => <span className="token">{list(it.queueIds.map(name))}</span>,
    },
    { id: 'team', title: t('hiring.team'), cell: (it) => name(it.companyId) || t('hiring.common'), wide: true },
    { id: 'month', title: t('hiring.neededIn'), cell: (it) => shortMonth(it.month) },
  ];
  // Two classes can differ only in their pay rule, which the plan does not name.
  const id = (it: HiringClass) => String(of.indexOf(it));
  return <Rows title={t('hiring.classes')} none={t('hiring.noClasses')} columns={columns} rows={of} id={id} />;
}

function Notes({ of }: { of: HiringPlan }): ReactNode {
  const t = useText();
  const name = useNames();
  const { list } = usePlanFormats();
  const queues = (id: 'hiring.unforecast' | 'hiring.seasonless', ids: string[]) =>
    ids.length > 0 && t(id, { queues: list(ids.map(name)) });
  const notes = [
    queues('hiring.unforecast', of.unforecastQueueIds),
    queues('hiring.seasonless', of.seasonlessQueueIds),
    of.unskilledAgentCount > 0 && t('hiring.unskilled', { count: of.unskilledAgentCount }),
    ...of.omissions.flatMap(({ companyId, uncontracted, partial, prices }) => [
      uncontracted && t('hiring.uncontracted', { client: name(companyId) }),
      partial && t('hiring.partial', { client: name(companyId) }),
      prices.length > 0 && t('hiring.unpriced', { client: name(companyId), prices: list(prices) }),
    ]),
  ].filter((it) => it !== false);
  if (notes.length === 0 && !of.moneyProblem) return null;
  return (
    <section>
      <h2>{t('hiring.notes')}</h2>
      <ul className="notes">
        {[...new Set(notes)].map((it) => (
          <li key={it}>{it}</li>
        ))}
        {of.moneyProblem && (
          <li>
            <Text id="hiring.noMoney" values={{ why: <ServerText of={of.moneyProblem} /> }} />
          </li>
        )}
      </ul>
    </section>
  );
}
