/** What the pages about rosters derive from the server's figures. */

import type { Adherence, AdherenceException, AgentWeek, Roster, Shift } from '../../api/rosters';
import { QUARTER_MS } from '../../format/time';
import { useFormats, useText } from '../../i18n/text';

export const DAYS = [0, 1, 2, 3, 4, 5, 6];
export const HOUR_MS = 3_600_000;

export const midnight = (roster: Roster, day: number): number => Number(roster.midnightMs[day]);

/** The day of the week that holds an instant; -1 outside the week. */
export const dayAt = (roster: Roster, ms: number | string): number =>
  DAYS.findIndex((day) => midnight(roster, day) <= Number(ms) && Number(ms) < midnight(roster, day + 1));

/** Leave for a part of the day is no day off. */
export const onLeave = (roster: Roster, agentId: string, day: number): boolean =>
  roster.leave.some(
    (it) =>
      it.agentId === agentId &&
      !it.partDay &&
      Number(it.fromMs) <= midnight(roster, day) &&
      midnight(roster, day) < Number(it.toMs),
  );

/** A day's part of a list by quarter-hours. A day with a clock change has 92 or 100. */
export function quartersOf(roster: Roster, counts: number[], day: number): number[] {
  const index = (it: number) => (midnight(roster, it) - midnight(roster, 0)) / QUARTER_MS;
  return counts.slice(index(day), index(day + 1));
}

export function groupShifts(shifts: Shift[], key: (it: Shift) => string): Map<string, Shift[]> {
  const groups = new Map<string, Shift[]>();
  for (const it of shifts) groups.set(key(it), [...(groups.get(key(it)) ?? []), it]);
  return groups;
}

/** Without a planned time there is no figure. */
export function adherenceOf(agents: Adherence[], excused = true): number | undefined {
  const sum = (part: (it: Adherence) => string) => agents.reduce((total, it) => total + Number(part(it)), 0);
  const missed = sum((it) => it.exceptionMs) - (excused ? sum((it) => it.excusedMs) : 0);
  const planned = sum((it) => it.plannedMs);
  return planned > 0 ? 1 - missed / planned : undefined;
}

export const conformanceOf = (it: Adherence | undefined): number | undefined =>
  Number(it?.plannedOnQueueMs) > 0 ? Number(it?.onQueueMs) / Number(it?.plannedOnQueueMs) : undefined;

export const ongoing = (it: Adherence | undefined): AdherenceException | undefined =>
  it?.exceptions.find((exception) => exception.ongoing && !exception.excused);

/** The last word of an enum's value, for a message's `select`. */
export const wordOf = (value: string, prefix: string): string => value.slice(prefix.length + 1).toLowerCase();

export function useRosterFormats() {
  const { time, percent, number } = useFormats();
  return {
    span: (it: Pick<Shift, 'fromMs' | 'toMs'>) => `${time(it.fromMs)}–${time(it.toMs)}`,
    share: (value: number | undefined) => (value === undefined ? '–' : percent(value)),
    hours: (ms: number | string) => number(Math.round((Number(ms) / HOUR_MS) * 100) / 100),
  };
}

/** The words for an agent's hours in a week. Each is empty when there is nothing to say. */
export function useHoursText() {
  const t = useText();
  const { hours } = useRosterFormats();
  const amount = (ms: number | string) => t('roster.hours', { work: hours(ms), contract: 'none' });
  const signed = (ms: string) => (Number(ms) > 0 ? '+' : Number(ms) < 0 ? '−' : '') + amount(Math.abs(Number(ms)));
  return {
    work: ({ workMs, contractMs }: AgentWeek) =>
      t('roster.hours', { work: hours(workMs), contract: contractMs === '0' ? 'none' : hours(contractMs) }),
    leave: ({ leaveMs }: AgentWeek) => (leaveMs === '0' ? '' : t('roster.leaveHours', { hours: hours(leaveMs) })),
    overtime: ({ overtimeMs }: AgentWeek) => (overtimeMs === '0' ? '' : amount(overtimeMs)),
    balance: ({ balanceMs }: AgentWeek) => (balanceMs === undefined ? '' : signed(balanceMs)),
    /** The overtime that a shift or a swap would add. */
    added: (ms: string) => (ms === '0' ? '' : t('roster.addsOvertime', { hours: hours(ms) })),
    /** The overtime of all agents. */
    total: (agents: AgentWeek[]) => {
      const overtime = agents.map((it) => Number(it.overtimeMs)).filter((ms) => ms > 0);
      const sum = overtime.reduce((total, ms) => total + ms, 0);
      return sum === 0 ? '' : t('roster.overtimeTotal', { hours: hours(sum), count: overtime.length });
    },
  };
}
