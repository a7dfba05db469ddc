import './forecast.css';

import { useMutation, useQuery } from '@tanstack/react-query';
import { useNavigate, useSearch } from '@tanstack/react-router';
import type { FormEvent, ReactNode } from 'react';

import { useNamed, useNames } from '../../api/names';
import {
  runWhatIf,
  sharingSaving,
  staffGroupsQuery,
  type Comparison,
  type Scenario,
  type StaffGroup,
  type WhatIfQueues,
  type WhatIfResult,
} from '../../api/reports/forecast';
import { useNow } from '../../app/now';
import { SettingsLink } from '../../app/routes/SettingsLink';
import { useMay, useSession } from '../../app/session';
import { useTitle } from '../../app/title';
import { dayOf } from '../../format/time';
import { ServerText, useFormats, useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { DayField } from '../../parts/LazyDateField';
import { Failed } from '../../parts/Why';
import { GroupChoice } from './GroupChoice';
import { breakdownOf, misses } from './queueLevels';
import { QueueResults } from './QueueResults';
import { Results } from './Results';
import { TimeChoice } from './TimeChoice';
import { minuteOf } from './week';

/** A heading names so many skills or queues; the tables have all. */
const NAME_COUNT_MAX = 3;

const hoursOf = (result: WhatIfResult | undefined) => Math.round(Number(result?.onQueueMs ?? 0) / 3_600_000);

const submitTo = (mutate: (fields: FormData) => void) => (event: FormEvent<HTMLFormElement>) => {
  event.preventDefault();
  mutate(new FormData(event.currentTarget));
};

/** Plays a roster and a change of it through the router, and asks what sharing agents saves. */
export function WhatIf(): ReactNode {
  const t = useText();
  useTitle(t('whatIf.title'));
  const { zone } = useFormats();
  const search = useSearch({ from: '/operator/schedule/what-if' });
  const navigate = useNavigate({ from: '/schedule/what-if' });
  const today = dayOf(useNow(60_000), zone).toString();
  const read = useQuery(staffGroupsQuery);
  const groups = read.data?.staffGroups ?? [];
  const group = groups.find((it) => it.staffGroupId === search.group) ?? groups[0];
  return (
    <main id="main" className="page forecast">
      <GroupChoice
        of={groups}
        value={group}
        pick={(id) => void navigate({ search: (old) => ({ ...old, group: id }), replace: true })}
      />
      <h1>{t('whatIf.title')}</h1>
      <Late of={read} />
      {read.data && (
        <p className="lead quiet">
          {t(group ? 'whatIf.lead' : 'whatIf.noGroup')}{' '}
          {!group && <SettingsLink to="planning">{t('setup.groups.add')}</SettingsLink>}
        </p>
      )}
      {group && <Play key={group.staffGroupId} group={group} day={search.day ?? search.week ?? today} />}
      <Sharing day={search.day ?? search.week ?? today} />
    </main>
  );
}

function scenarioOf(fields: FormData): Scenario {
  const text = (name: string) => String(fields.get(name) ?? '');
  const extra = {
    agentCount: Number(text('extra')),
    fromMinute: minuteOf(text('from')),
    toMinute: minuteOf(text('to')),
    likeAgentId: text('like'),
  };
  return {
    date: text('day'),
    dayCount: Number(text('days')),
    drafted: fields.has('drafted'),
    volumeBasisPoints: Number(text('volume')) * 100,
    extraShifts: extra.agentCount > 0 ? [extra] : [],
    absentAgentIds: text('absent') ? [text('absent')] : [],
    skillChanges: text('skill')
      ? [{ skillId: text('skill'), agentId: text('learner'), level: Number(text('level')) }]
      : [],
  };
}

function Play({ group, day }: { group: StaffGroup; day: string }): ReactNode {
  const t = useText();
  const priced = useMay('margins');
  const agents = useNamed('', 'agt').filter((it) => group.agentIds.includes(it.id));
  const skills = useNamed('', 'skl').filter((it) => !it.removed);
  const playing = useMutation({
    mutationFn: (fields: FormData) => runWhatIf(group.staffGroupId, scenarioOf(fields), priced),
  });
  return (
    <>
      <form className="scenario" onSubmit={submitTo(playing.mutate)}>
        <fieldset className="inline">
          <legend>{t('whatIf.days')}</legend>
          <DayField name="day" label={t('forecast.firstDay')} defaultValue={day} isRequired />
          <Count name="days" title={t('whatIf.dayCount')} first={1} min={1} max={7} />
          <Count name="volume" title={t('whatIf.volume')} first={100} min={1} max={1000} />
          <label className="tick">
            <input type="checkbox" name="drafted" />
            {t('whatIf.drafted')}
          </label>
        </fieldset>
        <fieldset className="inline">
          <legend>{t('whatIf.shifts')}</legend>
          <Count name="extra" title={t('whatIf.extra')} first={0} min={0} max={1000} />
          <TimeChoice name="from" title={t('whatIf.from')} first="09:00" />
          <TimeChoice name="to" title={t('whatIf.to')} first="17:00" end />
          <Select name="like" title={t('whatIf.like')} none={t('whatIf.everyQueue')} of={agents} />
          <Select name="absent" title={t('whatIf.absent')} none={t('whatIf.nobody')} of={agents} />
        </fieldset>
        <fieldset className="inline">
          <legend>{t('whatIf.skills')}</legend>
          <Select name="skill" title={t('whatIf.skill')} none={t('whatIf.unchanged')} of={skills} />
          <Select name="learner" title={t('whatIf.learner')} none={t('whatIf.everybody')} of={agents} />
          <Count name="level" title={t('whatIf.level')} first={5} min={0} max={10} />
        </fieldset>
        <button type="submit" className="main" disabled={playing.isPending}>
          {t(playing.isPending ? 'whatIf.playing' : 'whatIf.play')}
        </button>
        <Failed of={playing} />
      </form>
      {playing.data?.comparison && <Outcome of={playing.data.comparison} />}
    </>
  );
}

function Outcome({ of }: { of: Comparison }): ReactNode {
  const t = useText();
  const name = useNames();
  const { list, calendarDay, number } = useFormats();
  const missing = of.scenario?.companies.filter(misses).map((it) => name(it.companyId)) ?? [];
  const played = of.scenario?.companies.some((it) => it.serviceLevelBasisPoints !== undefined);
  const { skills, queues } = breakdownOf(of.scenario);
  const missedBy = (id: 'whatIf.skillsMissed' | 'whatIf.queuesMissed', rows: WhatIfQueues[]) => {
    const names = rows.filter(misses).map((it) => it.name);
    const more = names.length > NAME_COUNT_MAX ? [t('roster.others', { count: names.length - NAME_COUNT_MAX })] : [];
    return (
      names.length > 0 && t(id, { count: names.length, names: list([...names.slice(0, NAME_COUNT_MAX), ...more]) })
    );
  };
  // A client's average can pass while one of its skills or queues fails.
  const [verdict, detail] = [
    missing.length > 0 && t('whatIf.missed', { clients: list(missing) }),
    missedBy('whatIf.skillsMissed', skills) || missedBy('whatIf.queuesMissed', queues),
  ].filter(Boolean);
  return (
    <section>
      <h2 aria-live="polite">{verdict || t(played ? 'whatIf.met' : 'whatIf.nothing')}</h2>
      {detail && <p className="missed">{detail}.</p>}
      <p className="quiet">
        {t('whatIf.hours', { scenario: number(hoursOf(of.scenario)), baseline: number(hoursOf(of.baseline)) })}
      </p>
      <Results
        label={t('whatIf.title')}
        currency={of.currency}
        of={[
          [t('whatIf.baseline'), of.baseline],
          [t('whatIf.scenario'), of.scenario],
        ]}
      />
      <QueueResults by="skill" scenario={skills} baseline={of.baseline?.skills} />
      <QueueResults by="queue" scenario={queues} baseline={of.baseline?.queues} />
      <ul className="notes small quiet">
        {skills.length + queues.length > 0 && <li>{t('whatIf.breakdownHow')}</li>}
        {of.unrosteredDates.length > 0 && (
          <li>{t('whatIf.unrostered', { days: list(of.unrosteredDates.map(calendarDay)) })}</li>
        )}
        {of.unplayedQueueIds.length > 0 && (
          <li>{t('whatIf.unplayed', { queues: list(of.unplayedQueueIds.map(name)) })}</li>
        )}
        {of.moneyProblem && (
          <li>
            <ServerText of={of.moneyProblem} />
          </li>
        )}
        <li>
          {t('whatIf.runs', { count: of.runCount })} {of.currency && t('whatIf.moneyHow')}
        </li>
      </ul>
    </section>
  );
}

function Sharing({ day }: { day: string }): ReactNode {
  const t = useText();
  const { number } = useFormats();
  const { companies } = useSession();
  const asking = useMutation({
    mutationFn: (fields: FormData) => sharingSaving(fields.getAll('client').map(String), String(fields.get('day'))),
  });
  const saving = asking.data;
  if (companies.length < 2) return null;
  return (
    <section>
      <h2>{t('sharing.title')}</h2>
      <form className="scenario" onSubmit={submitTo(asking.mutate)}>
        <fieldset className="inline">
          <legend>{t('sharing.clients')}</legend>
          {companies.map((it, nth) => (
            <label key={it.companyId} className="tick">
              <input type="checkbox" name="client" value={it.companyId} defaultChecked={nth < 2} />
              {it.companyName}
            </label>
          ))}
        </fieldset>
        <DayField name="day" label={t('forecast.dayTitle')} defaultValue={day} isRequired />
        <button type="submit" disabled={asking.isPending}>
          {t(asking.isPending ? 'whatIf.playing' : 'sharing.ask')}
        </button>
        <Failed of={asking} />
      </form>
      {saving && (
        <>
          <p className="lead" role="status">
            {t('sharing.saving', {
              shared: saving.sharedAgentCount,
              separate: saving.separateAgentCount,
              sharedHours: number(hoursOf(saving.shared)),
              separateHours: number(hoursOf(saving.separate)),
            })}
          </p>
          <Results
            label={t('sharing.title')}
            of={[
              [t('sharing.separate'), saving.separate],
              [t('sharing.shared'), saving.shared],
            ]}
          />
        </>
      )}
    </section>
  );
}

function Count({
  title,
  first,
  ...input
}: {
  name: string;
  title: string;
  first: number;
  min: number;
  max: number;
}): ReactNode {
  return (
    <label>
      {title}
      <input type="number" defaultValue={first} required {...input} />
    </label>
  );
}

function Select({
  name,
  title,
  none,
  of,
}: {
  name: string;
  title: string;
  none: string;
  of: { id: string; name: string }[];
}): ReactNode {
  return (
    <label>
      {title}
      <select name={name}>
        <option value="">{none}</option>
        {of.map((it) => (
          <option key={it.id} value={it.id}>
            {it.name}
          </option>
        ))}
      </select>
    </label>
  );
}
