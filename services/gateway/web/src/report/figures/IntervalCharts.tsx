import type { ReactNode } from 'react';

import { Columns, type Part } from '../../charts/Columns';
import { QUARTER_MS } from '../../format/time';
import type { MessageId } from '../../i18n/languages';
import { useFormats, useText } from '../../i18n/text';
import { understaffed, type Quarter } from './intervals';

interface Props {
  quarters: Quarter[];
  now: number;
  /** The agents that the rest of the day can count on. */
  agentCount?: number;
}

/** A day by quarter-hour: contacts against the forecast, and below them agents against the need. */
export function IntervalCharts({ quarters, now, agentCount = 0 }: Props): ReactNode {
  const t = useText();
  const { time, number } = useFormats();
  const first = quarters[0]?.from ?? now;
  const at = (now - first) / QUARTER_MS;
  const present = at >= 0 && at < quarters.length ? { now: { at, text: time(now) } } : {};
  const columns = (says: (it: Quarter) => string, parts: (it: Quarter) => Part[]) =>
    quarters.map((it, index) => ({
      key: it.from,
      tick: index % 4 === 0 ? time(it.from) : undefined,
      says: `${time(it.from)}: ${says(it)}`,
      parts: parts(it),
    }));
  const agents = (it: Quarter) => {
    const ahead = it.from + QUARTER_MS > now;
    return ahead ? { ahead, here: agentCount, needed: it.planned } : { ahead, here: it.present, needed: it.needed };
  };
  return (
    <section className="intervals">
      <h2>{t('intervals.contacts')}</h2>
      <Key of={{ kept: 'intervals.inTime', 'missed-soft': 'intervals.missed', ahead: 'intervals.upToForecast' }} />
      <Columns
        {...present}
        label={t('intervals.contactsChart')}
        unit={(count) => t('unit.calls', { count })}
        columns={columns(
          (it) =>
            t('intervals.contactsSay', {
              offered: number(it.offered),
              missed: number(it.missed),
              forecast: it.forecast === undefined ? '–' : number(Math.round(it.forecast)),
            }),
          (it) => [
            { tone: 'kept', count: it.offered - it.missed },
            { tone: 'missed-soft', count: it.missed },
            { tone: 'ahead', count: Math.max(0, (it.forecast ?? 0) - it.offered) },
          ],
        )}
      />
      <h2>{t('intervals.agents')}</h2>
      <Key of={{ 'kept-soft': 'intervals.present', missed: 'intervals.lacking' }} />
      <Columns
        {...present}
        label={t('intervals.agentsChart')}
        unit={(count) => t('intervals.agentCount', { count })}
        columns={columns(
          (it) => t('intervals.agentsSay', { present: number(tenths(agents(it).here)), needed: agents(it).needed }),
          (it) => {
            const { ahead, here, needed } = agents(it);
            return [
              ahead ? { tone: 'ahead', count: Math.min(here, needed) } : { tone: 'kept-soft', count: here },
              { tone: 'missed', count: ahead || understaffed(it) ? Math.max(0, needed - here) : 0 },
            ];
          },
        )}
      />
    </section>
  );
}

export const tenths = (value: number): number => Math.round(value * 10) / 10;

function Key({ of }: { of: Record<string, MessageId> }): ReactNode {
  const t = useText();
  return (
    <p className="key small">
      {Object.entries(of).map(([tone, id]) => (
        <span key={tone}>
          <i className={`fill-${tone}`} />
          {t(id)}
        </span>
      ))}
    </p>
  );
}
