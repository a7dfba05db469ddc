import type { ReactNode } from 'react';

import type { CampaignDay } from '../../api/campaigns/lists';
import { linear } from '../../charts/scale';
import { useWidth } from '../../charts/width';
import { QUARTER_MS } from '../../format/time';
import { useFormats, useText } from '../../i18n/text';
import { useCampaignWords } from './words';

const HEIGHT = 200;
/** Room for the two labels at the right, and for the hours below. */
const [LABEL_PX, AXIS_PX] = [170, 22];
const HOUR_MS = 3_600_000;

/** The abandoned calls of today beside those that the limit allows. `limit` is a share. */
export function Pacing({ of, limit, now }: { of: CampaignDay; limit: number; now: number }): ReactNode {
  const t = useText();
  const { number, time, shortPercent } = useFormats();
  const [measure, width] = useWidth();
  const from = Number(of.intervals[0]?.fromMs ?? now);
  const points = [{ at: from, answered: 0, abandoned: 0 }];
  for (const it of of.intervals) {
    const { answered = 0, abandoned = 0 } = points.at(-1) ?? {};
    points.push({
      at: Math.min(now, Number(it.fromMs) + QUARTER_MS),
      answered: answered + Number(it.connectedCount) + Number(it.abandonedCount),
      abandoned: abandoned + Number(it.abandonedCount),
    });
  }
  const { at: to = now, answered = 0, abandoned = 0 } = points.at(-1) ?? {};
  if (answered === 0) return null;
  const over = abandoned > answered * limit;
  const right = Math.max(0, width - LABEL_PX);
  const x = linear([from, to], [0, right]);
  const y = linear([0, Math.max(1, answered * limit, abandoned) * 1.15], [HEIGHT - AXIS_PX, 0]);
  const allowed = points.map((it) => `${x(it.at)},${y(it.answered * limit)}`);
  const used = points.map((it) => `${x(it.at)},${y(it.abandoned)}`);
  const every =
    to - from > HOUR_MS ? HOUR_MS * Math.ceil((60 * (to - from)) / HOUR_MS / Math.max(1, right)) : QUARTER_MS;
  const first = Math.ceil(from / every) * every;
  const hours = Array.from({ length: Math.max(0, Math.ceil((to - first) / every)) }, (_, nth) => first + nth * every);
  const labels = [
    t('campaign.pacing.allowed', { count: Math.floor(answered * limit), limit: shortPercent(limit), answered }),
    t('campaign.pacing.abandoned', {
      count: abandoned,
      rate: shortPercent(Math.round((1e4 * abandoned) / answered) / 1e4),
    }),
  ];
  return (
    <section>
      <div className="heading">
        <h2>{t('campaign.pacing.title')}</h2>
        <span className={over ? 'small missed' : 'small quiet'}>
          {t(over ? 'campaign.pacing.over' : 'campaign.pacing.gap')}
        </span>
      </div>
      <figure ref={measure} className="pacing">
        <svg width={width} height={HEIGHT} role="img" aria-label={labels.join('; ')}>
          {y
            .ticks(3)
            .filter(Number.isInteger)
            .map((it) => (
              <g key={it}>
                <line className="grid" x2={right} y1={y(it)} y2={y(it)} />
                {it > 0 && <text y={y(it) - 4}>{number(it)}</text>}
              </g>
            ))}
          <polygon
            className={over ? 'fill-missed-soft' : 'fill-kept-soft'}
            points={[...allowed, ...used.toReversed()].join(' ')}
          />
          <polyline className="allowed" points={allowed.join(' ')} />
          <polyline className="used" points={used.join(' ')} />
          <text className="strong" x={right + 10} y={Math.min(y(answered * limit), y(abandoned) - 16)}>
            {labels[0]}
          </text>
          <text className="strong used" x={right + 10} y={y(abandoned) + 4}>
            {labels[1]}
          </text>
          {hours.map((it) => (
            <text key={it} x={x(it)} y={HEIGHT - 4}>
              {time(it)}
            </text>
          ))}
        </svg>
      </figure>
    </section>
  );
}

const FILLS: Record<string, string> = {
  connected: 'fill-kept',
  answered: 'fill-kept',
  sent: 'fill-kept',
  abandoned: 'fill-missed',
  machine: 'fill-kept-soft',
  unanswered: 'fill-wait',
  busy: 'fill-busy',
  declined: 'fill-free',
  wrong_number: 'fill-missed-soft',
  undelivered: 'fill-missed-soft',
};

const fill = (outcome: string) => FILLS[outcome] ?? 'fill-gone';

/** Attempts by outcome, as one bar. */
export function Outcomes({ of, title }: { of: CampaignDay['outcomes']; title: (count: number) => string }): ReactNode {
  const word = useCampaignWords();
  const { number } = useFormats();
  const upTo = (end: number) => of.slice(0, end).reduce((sum, it) => sum + Number(it.count), 0);
  const total = upTo(of.length);
  const share = (count: number) => `${(100 * count) / total}%`;
  return (
    <section>
      <h2>{title(total)}</h2>
      <svg className="outcome-bar" aria-hidden="true">
        {of.map((it, nth) => (
          <rect
            key={it.name}
            className={fill(it.name)}
            x={share(upTo(nth))}
            width={share(Number(it.count))}
            height="100%"
          />
        ))}
      </svg>
      <p className="key">
        {of.map((it) => (
          <span key={it.name}>
            <i className={fill(it.name)} />
            <b>{number(it.count)}</b> {word('outcome', it.name)}
          </span>
        ))}
      </p>
    </section>
  );
}
