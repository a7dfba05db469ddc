/** What people know and the history does not: planners' adjustments and clients' promotions. */

import { useMemo, useState, type ReactNode } from 'react';

import { useNamed, useNames } from '../../api/names';
import {
  adjust,
  withdraw,
  type Adjustment,
  type AdjustmentInput,
  type Forecast,
  type UnusualDay,
} from '../../api/reports/forecast';
import { useMay } from '../../app/session';
import { useFormats, useText } from '../../i18n/text';
import { Action } from '../../parts/Action';
import type { Column } from '../../parts/DataTable';
import { DayField } from '../../parts/LazyDateField';
import { Rows } from '../../parts/Rows';
import { TimeChoice } from './TimeChoice';
import { useRefresh } from './useRefresh';
import { minuteOf } from './week';

const KINDS = ['FACTOR', 'EXTRA', 'TOTAL', 'EXCLUSION'] as const;
type Kind = (typeof KINDS)[number];
const DAY_MINUTES = 1440;

interface Scope {
  company: string;
  /** Whether this is the planners' page; otherwise it is the client's. */
  planner: boolean;
}

const useMayAdjust = (planner: boolean) => useMay(planner ? 'adjust' : 'announce');

function inputOf(fields: FormData, reason: string): AdjustmentInput {
  const text = (name: string) => String(fields.get(name) ?? '');
  const kind = text('kind') as Kind;
  return {
    kind: `ADJUSTMENT_KIND_${kind}`,
    reason,
    queueIds: text('queue') ? [text('queue')] : [],
    firstDate: text('first'),
    lastDate: text('last'),
    fromMinute: minuteOf(text('from')),
    toMinute: minuteOf(text('to')) % DAY_MINUTES,
    factorBasisPoints: kind === 'FACTOR' ? 10_000 + Number(text('percent')) * 100 : 0,
    contactCount: Number(text('count')),
    handleMs: String(Number(text('handle')) * 1000),
  };
}

export function Adjust({ company, planner, day }: Scope & { day: string }): ReactNode {
  const t = useText();
  const refresh = useRefresh();
  if (!useMayAdjust(planner)) return null;
  return (
    <Action
      main
      title={t(planner ? 'forecast.adjust' : 'forecast.announce')}
      effect={t('forecast.adjustEffect')}
      act={({ author, reason }, fields) => adjust(company, planner, inputOf(fields, reason), author).then(refresh)}
    >
      <Fields company={company} planner={planner} day={day} />
    </Action>
  );
}

function Fields({ company, planner, day }: Scope & { day: string }): ReactNode {
  const t = useText();
  const queues = useNamed(company, 'que').filter((it) => !it.removed);
  const [kind, setKind] = useState<Kind>('FACTOR');
  return (
    <>
      <label>
        {t('forecast.change')}
        <select name="kind" value={kind} onChange={({ target }) => setKind(target.value as Kind)}>
          {KINDS.filter((it) => planner || it !== 'EXCLUSION').map((it) => (
            <option key={it} value={it}>
              {t(`forecast.kind.${it}`)}
            </option>
          ))}
        </select>
      </label>
      {kind === 'FACTOR' && (
        <label>
          {t('forecast.percent')}
          <input name="percent" type="number" min={-100} max={9900} required />
        </label>
      )}
      {(kind === 'EXTRA' || kind === 'TOTAL') && (
        <label>
          {t('forecast.count')}
          <input name="count" type="number" min={0} max={10_000_000} required />
        </label>
      )}
      <label>
        {t('forecast.queues')}
        <select name="queue">
          <option value="">{t('forecast.allQueues')}</option>
          {queues.map((it) => (
            <option key={it.id} value={it.id}>
              {it.name}
            </option>
          ))}
        </select>
      </label>
      <DayField name="first" label={t('forecast.firstDay')} defaultValue={day} isRequired />
      <DayField name="last" label={t('forecast.lastDay')} />
      {kind !== 'EXCLUSION' && (
        <>
          <TimeChoice name="from" title={t('forecast.begins')} first="00:00" />
          <TimeChoice name="to" title={t('forecast.ends')} first="24:00" end />
          <label>
            {t('forecast.handle')}
            <input name="handle" type="number" min={1} max={86_400} />
          </label>
        </>
      )}
    </>
  );
}

export function Adjustments({
  company,
  planner,
  rows,
  authors,
}: Scope & { rows: Adjustment[]; authors: Forecast['authors'] | undefined }): ReactNode {
  const t = useText();
  const name = useNames(company);
  const { dayTime, number, list } = useFormats();
  const refresh = useRefresh();
  const allowed = useMayAdjust(planner);
  const columns = useMemo((): Column<Adjustment>[] => {
    const change = (it: Adjustment) =>
      t('forecast.changed', {
        kind: it.kind.replace('ADJUSTMENT_KIND_', ''),
        percent: `${it.factorBasisPoints > 10_000 ? '+' : ''}${number(it.factorBasisPoints / 100 - 100)}`,
        count: number(it.contactCount),
      });
    const authorOf = ({ author }: Adjustment) => authors?.find((it) => it.author === author)?.authorName || author;
    const withdrawal = (it: Adjustment) => (
      <Action
        title={t('forecast.withdraw')}
        about={it.reason}
        reasoned={false}
        act={({ author }) => withdraw(it, planner, author).then(refresh)}
      />
    );
    return [
      { id: 'when', title: t('forecast.when'), cell: (it) => `${dayTime(it.fromMs)} – ${dayTime(it.toMs)}` },
      {
        id: 'queues',
        title: t('forecast.queues'),
        cell: (it) => list(it.queueIds.map(name)) || t('forecast.allQueues'),
        wide: true,
      },
      { id: 'change', title: t('forecast.change'), cell: change },
      { id: 'reason', title: t('action.reason'), cell: (it) => it.reason, wide: true },
      {
        id: 'author',
        title: t('forecast.by'),
        cell: (it) => (planner && it.promotion ? t('forecast.byClient', { name: authorOf(it) }) : authorOf(it)),
        wide: true,
      },
      ...(allowed ? [{ id: 'withdraw', title: t('forecast.act'), cell: withdrawal }] : []),
    ];
  }, [t, name, dayTime, number, list, refresh, allowed, planner, authors]);
  return (
    <Rows
      title={t(planner ? 'forecast.adjustments' : 'forecast.promotions')}
      none={t(planner ? 'forecast.noAdjustments' : 'forecast.noPromotions')}
      columns={columns}
      rows={rows}
      id={(it) => it.adjustmentId}
    />
  );
}

/** Days of the history that were far from usual, each with a button that keeps the forecast from learning it. */
export function UnusualDays({ company, rows }: { company: string; rows: UnusualDay[] }): ReactNode {
  const t = useText();
  const name = useNames(company);
  const { calendarDay, number } = useFormats();
  const refresh = useRefresh();
  const allowed = useMayAdjust(true);
  const columns = useMemo((): Column<UnusualDay>[] => {
    const exclusion = ({ date, queueId }: UnusualDay) => (
      <Action
        title={t('forecast.exclude')}
        about={`${calendarDay(date)}, ${name(queueId)}`}
        effect={t('forecast.excludeEffect')}
        act={({ author, reason }) =>
          adjust(
            company,
            true,
            { kind: 'ADJUSTMENT_KIND_EXCLUSION', firstDate: date, queueIds: [queueId], reason },
            author,
          ).then(refresh)
        }
      />
    );
    return [
      {
        id: 'day',
        title: t('forecast.dayTitle'),
        cell: (it) => calendarDay(it.date) + (it.interrupted ? `, ${t('forecast.interrupted')}` : ''),
      },
      { id: 'queue', title: t('forecast.queue'), cell: (it) => name(it.queueId), wide: true },
      { id: 'offered', title: t('forecast.key.offered'), cell: (it) => number(it.offeredCount), figure: true },
      { id: 'usual', title: t('forecast.usual'), cell: (it) => number(it.usualCount), figure: true },
      ...(allowed ? [{ id: 'exclude', title: t('forecast.act'), cell: exclusion }] : []),
    ];
  }, [t, name, calendarDay, number, refresh, allowed, company]);
  return (
    <Rows
      title={t('forecast.unusual')}
      none={t('forecast.noUnusual')}
      columns={columns}
      rows={rows}
      id={(it) => it.date + it.queueId}
    />
  );
}
