import { useMutation, useQueryClient, type UseQueryResult } from '@tanstack/react-query';
import { useMemo, useState, type FormEvent, type ReactNode } from 'react';

import { addSchedule, removeSchedule, schedulesQuery, type Schedule } from '../../../api/reports/exports';
import { useMay } from '../../../app/session';
import { ServerText, Text, useFormats, useText } from '../../../i18n/text';
import type { Column } from '../../../parts/DataTable';
import { Late } from '../../../parts/Late';
import { Rows } from '../../../parts/Rows';
import { Failed, Why } from '../../../parts/Why';
import { EVERY, KINDS, wordOf } from '../../../report/exportText';
import { FormatFields, formatIn } from './FormatFields';
import { Words } from './Words';

/** What goes to which addresses, and when next. */
export function Schedules(props: {
  company: string;
  read: UseQueryResult<{ schedules: Schedule[]; mailConfigured: boolean }>;
}): ReactNode {
  const { company, read } = props;
  const t = useText();
  const { moment } = useFormats();
  const may = useMay('export');
  const columns = useMemo(
    (): Column<Schedule>[] => [
      { id: 'what', title: t('exports.what'), cell: (it) => `${wordOf(t, it.what)}, ${wordOf(t, it.format)}` },
      { id: 'every', title: t('exports.every'), cell: (it) => wordOf(t, it.every) },
      {
        id: 'to',
        title: t('exports.to'),
        cell: (it) => [...it.recipients, it.target].filter(Boolean).join(', '),
        wide: true,
      },
      { id: 'next', title: t('exports.next'), cell: (it) => moment(it.nextAtMs), figure: true },
      { id: 'last', title: t('exports.last'), cell: (it) => <Last of={it} />, wide: true },
      ...(may
        ? [{ id: 'remove', title: '', cell: (it: Schedule) => <Remove company={company} of={it} />, figure: true }]
        : []),
    ],
    [t, company, moment, may],
  );
  return (
    <>
      <Rows
        title={t('exports.schedules')}
        none={read.data ? t('exports.noSchedules') : ''}
        columns={columns}
        rows={read.data?.schedules ?? []}
        id={(it) => it.scheduleId}
      />
      <Late of={read} />
      {may && read.data?.mailConfigured && <NewSchedule company={company} />}
      {may && read.data?.mailConfigured === false && <p className="quiet">{t('exports.noMail')}</p>}
    </>
  );
}

const LAST: Record<string, 'exports.delivered' | 'exports.retrying' | 'exports.running'> = {
  delivered: 'exports.delivered',
  retrying: 'exports.retrying',
  running: 'exports.running',
};

function Last({ of }: { of: Schedule }): ReactNode {
  const t = useText();
  const why = <ServerText of={of.lastError} />;
  const known = LAST[of.lastState];
  if (of.lastState === 'failed')
    return (
      <span className="missed">
        <Text id="exports.failed" values={{ why }} />
      </span>
    );
  return known ? t(known) : '–';
}

function Remove({ company, of }: { company: string; of: Schedule }): ReactNode {
  const t = useText();
  const queries = useQueryClient();
  const removing = useMutation({
    mutationFn: () => removeSchedule(company, of.scheduleId),
    onSettled: () => queries.invalidateQueries(schedulesQuery(company)),
  });
  return (
    <>
      <span role="alert" className="missed">
        <Why of={removing.error} />
      </span>{' '}
      <button type="button" className="link" disabled={removing.isPending} onClick={() => removing.mutate()}>
        {t('exports.remove')}
      </button>
    </>
  );
}

function NewSchedule({ company }: { company: string }): ReactNode {
  const t = useText();
  const { zone, weekdayName } = useFormats();
  const [every, setEvery] = useState<string>(EVERY[0]);
  const queries = useQueryClient();
  const adding = useMutation({
    mutationFn: (fields: FormData) => {
      const text = (name: string) => String(fields.get(name) ?? '');
      const recipients = text('recipients')
        .split(/[\s,;]+/)
        .filter(Boolean);
      const when = { every, onDay: Number(text('day')), at: text('at'), timeZone: zone };
      return addSchedule(company, { what: text('what'), ...formatIn(fields), recipients, ...when });
    },
    onSettled: () => queries.invalidateQueries(schedulesQuery(company)),
  });
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    adding.mutate(new FormData(event.currentTarget));
  };
  return (
    <form className="controls" aria-label={t('exports.add')} onSubmit={submit}>
      <Words name="what" title={t('exports.what')} of={KINDS} />
      <Words name="every" title={t('exports.every')} of={EVERY} pick={setEvery} />
      {every !== 'day' && (
        <label>
          {t('exports.onDay')}
          <select key={every} name="day">
            {Array.from({ length: every === 'week' ? 7 : 31 }, (_, index) => index + 1).map((day) => (
              <option key={day} value={day}>
                {every === 'week' ? weekdayName(day, 'long') : day}
              </option>
            ))}
          </select>
        </label>
      )}
      <label>
        {t('exports.at')}
        <input name="at" type="time" defaultValue="06:00" required />
      </label>
      <FormatFields />
      <label>
        {t('exports.to')}
        <input name="recipients" required size={32} placeholder="ines@example.com" autoComplete="email" />
      </label>
      <button type="submit" disabled={adding.isPending}>
        {t('exports.add')}
      </button>
      <Failed of={adding} />
    </form>
  );
}
