import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { useNamed, useNames } from '../../../api/names';
import { useMay } from '../../../app/session';
import { presets } from '../../../format/presets';
import { dayOf } from '../../../format/time';
import { useFormats, useText } from '../../../i18n/text';
import { Choice } from '../../../parts/Choice';
import { DayField } from '../../../parts/DateField';
import { DateRange } from '../../../parts/DateRange';
import type { Period, ReportSearch } from './period';
import { CHANNELS } from './reported';

interface Props {
  company: string;
  search: ReportSearch;
  period: Period;
  by: string | undefined;
  /** Whether the report has earlier published states. */
  states: boolean;
  now: number;
  change: (next: Partial<ReportSearch>) => void;
}

/** Period, step, queue and state of a report. All of it stands in the address. */
export function ReportControls(props: Props): ReactNode {
  const { company, search, period, by, states, now, change } = props;
  const t = useText();
  const { zone } = useFormats();
  const { from, to } = period;
  const exported = useMay('exports');
  const queues = useNamed(company, 'que');
  const name = useNames(company);
  // A queue that was given up may still be in an address.
  const known = queues.some((it) => it.id === search.queue);
  return (
    <div className="controls">
      <PeriodControls
        period={period}
        preset={search.period}
        now={now}
        change={(next) => change({ ...next, step: by })}
      />
      <label>
        {t('reports.step')}
        <select value={by ?? period.step} onChange={(event) => change({ step: event.target.value })}>
          {period.steps.map((it) => (
            <option key={it} value={it}>
              {t(`step.${it}`)}
            </option>
          ))}
          <option value="queue">{t('column.queue')}</option>
          <option value="agent">{t('column.agent')}</option>
        </select>
      </label>
      <label>
        {t('column.queue')}
        <select value={search.queue ?? ''} onChange={(event) => change({ queue: event.target.value || undefined })}>
          <option value="">{t('reports.allQueues')}</option>
          {search.queue && !known && <option value={search.queue}>{name(search.queue)}</option>}
          {queues.map((it) => (
            <option key={it.id} value={it.id}>
              {it.name}
            </option>
          ))}
        </select>
      </label>
      <ChannelChoice channel={search.channel} change={change} />
      {search.agent && (
        <button type="button" onClick={() => change({ agent: undefined })}>
          {name(search.agent)} ×
        </button>
      )}
      {states && (
        <DayField
          label={t('reports.asOf')}
          value={search.asof ?? ''}
          max={dayOf(now, zone).toString()}
          onChange={(asof) => change({ asof })}
        />
      )}
      {exported && (
        <Link to="/$company/exports" params={{ company }} search={{ from: String(from), to: String(to) }}>
          {t('exports.link')}
        </Link>
      )}
    </div>
  );
}

/** The presets and the two days. A preset goes into the address by its name, so that a saved view moves with the date. */
export function PeriodControls(
  props: Pick<Props, 'period' | 'now' | 'change'> & { preset: string | undefined },
): ReactNode {
  const { period, preset, now, change } = props;
  const t = useText();
  const { zone } = useFormats();
  const { from, to } = period;
  return (
    <>
      <div role="group" aria-label={t('reports.presets')} className="presets">
        {presets(zone, now).map((it) => (
          <button
            key={it.id}
            type="button"
            aria-pressed={(preset ?? it.id) === it.id && it.from === from.toString() && it.to === to.toString()}
            onClick={() => change({ period: it.id, from: undefined, to: undefined })}
          >
            {t(`reports.${it.id}`)}
          </button>
        ))}
      </div>
      <DateRange
        from={from}
        to={to}
        max={dayOf(now, zone)}
        onChange={(first, last) => change({ from: first.toString(), to: last.toString(), period: undefined })}
      />
    </>
  );
}

export function ChannelChoice({ channel, change }: Pick<ReportSearch, 'channel'> & Pick<Props, 'change'>): ReactNode {
  const t = useText();
  const channels = CHANNELS.map((id) => ({ id, name: t(`mix.${id}`) }));
  return <Choice title={t('column.channel')} of={channels} value={channel} pick={(id) => change({ channel: id })} />;
}
