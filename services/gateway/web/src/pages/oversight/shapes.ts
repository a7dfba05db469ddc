/** How opening hours, wrap-up codes, an exam and a trial read. The defaults are those of crates/document/src/schema. */

import { textsOf } from '../../report/changes/json';
import type { Key, Shape, Wording } from '../../report/changes/shape';
import { weeklyHoursTexts } from '../../report/weeklyHours';
import { daysOf, minutesOf, msOfSpan } from '../admin/fields/spans';

/** Stands for the hours of a flow without a calendar. */
export const ALWAYS_OPEN = { calendars: [{ open: ['always'] }] };

const UNITS = Object.entries({ day: 86_400_000, hour: 3_600_000, minute: 60_000 });

export function hoursShape({ t, label, formats }: Wording, holiday: (entry: string) => string): Shape {
  const week = (entries: string[]) => {
    const [hours, others]: [Parameters<typeof weeklyHoursTexts>[0], string[]] = [[], []];
    for (const entry of entries) {
      const [, days = '', from = '', to = ''] = /^(\S+) (\d\d:\d\d)-(\d\d:\d\d)$/.exec(entry) ?? [];
      const weekdays = daysOf(days);
      if (weekdays.length === 0) others.push(entry === 'always' ? t('approvals.always') : entry);
      for (const day of weekdays)
        hours.push({ weekday: day + 1, fromMinute: minutesOf(from), toMinute: minutesOf(to) });
    }
    return [...weeklyHoursTexts(hours, t, formats), ...others];
  };
  const zone = (timeZone: string) => {
    try {
      const parts = new Intl.DateTimeFormat(formats.locale, { timeZone, timeZoneName: 'longGeneric' }).formatToParts();
      return parts.find((it) => it.type === 'timeZoneName')?.value ?? timeZone;
    } catch {
      // The server's list of zones may be newer than the browser's.
      return timeZone;
    }
  };
  const calendar: Shape = {
    keys: {
      open: {
        label: label('open'),
        showAll: week,
        none: ([it]) => t(textsOf(it?.open_dates).length > 0 ? 'approvals.closed' : 'approvals.never'),
      },
      closed_dates: { label: label('closed_dates'), show: holiday },
      open_dates: {
        label: label('open_dates'),
        show: (it) => it.replace(/^(\S+) (\S+)-/, (_, day: string, from: string) => `${holiday(day)}, ${from}–`),
      },
      time_zone: { label: label('time_zone'), show: zone },
    },
  };
  return { keys: { calendars: { label: t('approvals.calendar'), part: calendar, sole: true } } };
}

export function codesShape({ t, label }: Wording): Shape {
  const code: Shape = {
    identity: 'code',
    title: 'meaning',
    keys: {
      meaning: { label: label('meaning'), text: 'plain', fallback: ([it]) => it?.code },
      code: { label: t('approvals.codeKey') },
    },
  };
  return { keys: { wrap_up_codes: { label: t('approvals.code'), part: code } } };
}

export function oversightShape({ t, label, percent, formats }: Wording): Shape {
  const span = (key: string, fallback: string): Key => ({
    label: label(key),
    fallback,
    show: (it) => {
      const ms = msOfSpan(it);
      const [unit, width] = UNITS.find(([, each]) => ms !== undefined && ms % each === 0) ?? ['second', 1000];
      return ms === undefined ? it : formats.exactNumber(String(ms / width), unit);
    },
  });
  const exam: Shape = {
    title: 'title',
    keys: {
      id: { label: '', replaced: t('approvals.newExam') },
      title: { label: label('name'), text: 'plain' },
      version: { label: t('approvals.examVersion'), fallback: 1 },
      voluntary: { label: label('voluntary'), fallback: false },
      draw: { label: label('draw'), fallback: 0, show: (it) => (it === '0' ? t('approvals.all') : it) },
      pass_mark: { label: label('pass_mark'), fallback: '80 %', show: percent },
      time_limit: span('time_limit', '30m'),
      pause: span('pause', '24h'),
      validity: span('validity', '365d'),
      grace: span('grace', '14d'),
    },
  };
  const trial: Shape = {
    keys: {
      id: { label: '', replaced: t('approvals.newTrial') },
      from: { label: label('from'), show: formats.calendarDay },
      to: { label: label('until'), show: formats.calendarDay },
      terms: { label: t('approvals.trialTerms') },
      evaluations_min: { label: label('evaluations_min'), fallback: 0 },
    },
  };
  const scope = (it: string) =>
    /^(scripts|hours|wrap_up_codes|forms|articles)$/.test(it)
      ? t('approvals.scope', { scope: `APPROVAL_SCOPE_${it.toUpperCase()}` })
      : it;
  return {
    keys: {
      approvals: { label: t('approvals.needsApproval'), show: scope },
      exam: { label: label('exam'), part: exam },
      trial: { label: label('trial'), part: trial },
    },
  };
}
