import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';

import { agentLeaveQuery, type LeaveRequest } from '../../../api/workforce/leave';
import { useFormats, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { DayField } from '../../../parts/LazyDateField';
import { minuteOf } from '../patterns/cycle';
import { Balances } from './Balances';

const NAMED_DAY_COUNT = 5;

/** What `LeaveFields` hold. */
export function readLeave(fields: FormData): LeaveRequest {
  const text = (name: string) => String(fields.get(name) ?? '');
  return {
    leaveTypeId: text('type'),
    firstDate: text('first'),
    lastDate: text('last') || text('first'),
    ...(fields.has('partDay') && {
      partDay: { startMinute: minuteOf(text('start')), endMinute: minuteOf(text('end')) },
    }),
  };
}

/** The type and the time of an agent's leave. A planner has all types to choose from, and needs none. */
export function LeaveFields({ agent, planner = false }: { agent: string; planner?: boolean }): ReactNode {
  const t = useText();
  const { city } = useFormats();
  // The types are the same for all agents, and the chosen one must outlast a change of agent.
  const read = useQuery({ ...agentLeaveQuery(agent), placeholderData: keepPreviousData });
  const [typeId, setTypeId] = useState<string>();
  const [partDay, setPartDay] = useState(false);
  const [first = '', setFirst] = useState<string>();
  const [typedLast = '', setLast] = useState<string>();
  const last = partDay || typedLast < first ? first : typedLast;
  const types = read.data?.leaveTypes.filter((it) => planner || !it.plannersOnly) ?? [];
  const chosen = typeId === undefined && !planner ? types[0] : types.find((it) => it.leaveTypeId === typeId);
  const limited = !chosen?.outsideQuota;
  const thisYear = read.data?.yearNumber;
  // Leave over New Year draws on the balances of both years.
  const years = first ? [...new Set([first, last].map((it) => Number(it.slice(0, 4))))] : [thisYear];
  return (
    <>
      {types.length > 0 && (
        <label>
          {t('leave.type')}
          <select name="type" onChange={({ target }) => setTypeId(target.value)}>
            {planner && <option value="">{t('leave.noType')}</option>}
            {types.map((it) => (
              <option key={it.leaveTypeId} value={it.leaveTypeId}>
                {it.name}
              </option>
            ))}
          </select>
        </label>
      )}
      <label className="choice">
        <input
          name="partDay"
          type="checkbox"
          checked={partDay}
          onChange={({ target }) => {
            setPartDay(target.checked);
            setLast(undefined);
          }}
        />
        {t('leave.partDay')}
      </label>
      <DayField name="first" label={t(partDay ? 'leave.day' : 'roster.firstDay')} isRequired onChange={setFirst} />
      {partDay ? (
        <div className="field-pair">
          <label>
            {t('leave.from')}
            <input name="start" type="time" required />
          </label>
          <label>
            {t('leave.until')}
            <input name="end" type="time" required />
          </label>
          {read.data && <p className="quiet small">{t('roster.patternTimes', { zone: city(read.data.timeZone) })}</p>}
        </div>
      ) : (
        <DayField name="last" label={t('roster.lastDay')} onChange={setLast} />
      )}
      <Late of={read} />
      <div aria-live="polite" className="leave-notes">
        {read.data &&
          (!planner || typeId) &&
          years.map((year = 0) => (
            <YearNotes key={year} year={year === thisYear ? 0 : year} {...{ agent, first, last, planner, limited }} />
          ))}
      </div>
    </>
  );
}

/** The balances of a year, and its chosen days whose quota is used up. */
function YearNotes(props: {
  agent: string;
  year: number;
  first: string;
  last: string;
  planner: boolean;
  limited: boolean;
}): ReactNode {
  const t = useText();
  const { calendarDay, list } = useFormats();
  const read = useQuery(agentLeaveQuery(props.agent, props.year));
  const full = read.data?.fullDates.filter((it) => props.limited && props.first <= it && it <= props.last) ?? [];
  const rest = full.length > NAMED_DAY_COUNT ? [t('roster.others', { count: full.length - NAMED_DAY_COUNT })] : [];
  const days = list([...full.slice(0, NAMED_DAY_COUNT).map(calendarDay), ...rest]);
  return (
    <>
      {props.year > 0 && <Late of={read} />}
      {read.data && <Balances of={read.data} />}
      {full.length > 0 && (
        <p className="missed">
          {t('leave.quotaFull', { days })} {!props.planner && t('leave.askAnyway')}
        </p>
      )}
    </>
  );
}
