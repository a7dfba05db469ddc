import { parseDate, parseTime, toCalendarDateTime } from '@internationalized/date';
import { useState, type ReactNode } from 'react';

import { useNames } from '../../api/names';
import { useRosterChange, type Activity, type Roster, type Week } from '../../api/rosters';
import { planActivity, type ActivityPlan } from '../../api/workforce/activities';
import { useFormats, useText } from '../../i18n/text';
import { Action } from '../../parts/Action';
import { AGENT_COUNT_MAX, AgentPicker } from './AgentPicker';
import { DAYS, midnight, useRosterFormats, wordOf } from './figures';

type Kind = Activity['kind'];

export interface Planned extends ActivityPlan {
  kind: Kind;
}

const KINDS: Kind[] = ['PLANNED_KIND_MEETING', 'PLANNED_KIND_COACHING', 'PLANNED_KIND_TRAINING'];

/** The earliest start and the latest end. An end that is not after the start is on the next day. */
function readWindow(week: Week, roster: Roster, fields: FormData): number[] {
  if (!fields.get('day')) return [midnight(roster, 0), midnight(roster, DAYS.length)];
  const date = parseDate(week.week).add({ days: Number(fields.get('day')) });
  const at = (name: string) => toCalendarDateTime(date, parseTime(String(fields.get(name))));
  const [start, end] = [at('start'), at('end')];
  return [start, end.add({ days: Number(end.compare(start) <= 0) })].map((it) => it.toDate(roster.timeZone).getTime());
}

/** Adds a meeting, coaching or training to the draft. The server chooses the times. */
export function PlanActivity(props: { week: Week; roster: Roster; done: (it: Planned) => void }): ReactNode {
  const { week, roster, done } = props;
  const t = useText();
  const change = useRosterChange();
  const plan = async (fields: FormData) => {
    const kind = fields.get('kind') as Kind;
    const [from, to] = readWindow(week, roster, fields);
    const request = {
      agentIds: fields.getAll('agent').map(String),
      kind,
      lengthMs: String(Number(fields.get('minutes')) * 60_000),
      fromMs: String(from),
      toMs: String(to),
      oneAtATime: fields.has('oneAtATime'),
    };
    done({ ...(await change(planActivity(week, request))), kind });
  };
  return (
    <Action
      title={t('roster.planActivity')}
      confirm={t('roster.addToDraft')}
      effect={t('roster.planActivityEffect')}
      signed={false}
      act={(_, fields) => plan(fields)}
    >
      <ActivityFields roster={roster} />
    </Action>
  );
}

function ActivityFields({ roster }: { roster: Roster }): ReactNode {
  const t = useText();
  const { weekday, city } = useFormats();
  const [agentIds, setAgentIds] = useState<string[]>([]);
  const [day, setDay] = useState('');
  const [oneAtATime, setOneAtATime] = useState(false);
  return (
    <>
      <div className="field-pair">
        <label>
          {t('roster.activityKind')}
          <select name="kind" onChange={({ target }) => setOneAtATime(target.value === 'PLANNED_KIND_COACHING')}>
            {KINDS.map((it) => (
              <option key={it} value={it}>
                {t('roster.mark', { mark: wordOf(it, 'PLANNED_KIND') })}
              </option>
            ))}
          </select>
        </label>
        <label>
          {t('roster.activityMinutes')}
          <input name="minutes" type="number" min={5} max={720} required defaultValue={30} />
        </label>
      </div>
      <fieldset className="further-agents">
        <legend>{t('roster.attendees')}</legend>
        <AgentPicker
          among={roster.agents.map((it) => it.agentId)}
          chosen={agentIds}
          onChange={setAgentIds}
          countMax={AGENT_COUNT_MAX}
          required
        />
        {agentIds.map((it) => (
          <input key={it} type="hidden" name="agent" value={it} />
        ))}
      </fieldset>
      <label>
        {t('roster.activityDay')}
        <select name="day" value={day} onChange={({ target }) => setDay(target.value)}>
          <option value="">{t('roster.anyDay')}</option>
          {DAYS.map((it) => (
            <option key={it} value={it}>
              {weekday(midnight(roster, it))}
            </option>
          ))}
        </select>
      </label>
      {day && (
        <div className="field-pair">
          <label>
            {t('roster.earliestStart')}
            <input name="start" type="time" required defaultValue="09:00" />
          </label>
          <label>
            {t('roster.latestEnd')}
            <input name="end" type="time" required defaultValue="17:00" />
          </label>
          <p className="quiet small">{t('roster.patternTimes', { zone: city(roster.timeZone) })}</p>
        </div>
      )}
      <div>
        <label className="choice">
          <input
            name="oneAtATime"
            type="checkbox"
            checked={oneAtATime}
            onChange={({ target }) => setOneAtATime(target.checked)}
          />
          {t('roster.oneAtATime')}
        </label>
        <p className="quiet small">{t('roster.oneAtATimeNote')}</p>
      </div>
    </>
  );
}

/** The times that were found, and the agents without one. */
export function PlannedTimes({ of }: { of: Planned }): ReactNode {
  const t = useText();
  const name = useNames();
  const { weekday, list } = useFormats();
  const { span } = useRosterFormats();
  const starts = new Map(of.attendances.map((it) => [it.fromMs, it]));
  const attendees = (fromMs: string) => of.attendances.filter((it) => it.fromMs === fromMs).map((it) => it.agentId);
  return (
    <div className="planned-times">
      <ul>
        {[...starts.values()].map((it) => (
          <li key={it.fromMs}>
            <b>
              {t('roster.mark', { mark: wordOf(of.kind, 'PLANNED_KIND') })}, {weekday(it.fromMs)} {span(it)}:
            </b>{' '}
            {list(attendees(it.fromMs).map(name))}
          </li>
        ))}
      </ul>
      {of.missingAgentIds.length > 0 && (
        <p className="missed">{t('roster.notPlaced', { names: list(of.missingAgentIds.map(name)) })}</p>
      )}
    </div>
  );
}
