import { Link } from '@tanstack/react-router';
import { memo, type ReactNode } from 'react';

import type { QueueToday } from '../../api/floor';
import { useNames } from '../../api/names';
import { duration } from '../../format/duration';
import { useFormats, useText } from '../../i18n/text';
import { figuresOf, shown, type ServiceFigures } from '../../report/figures/serviceCounts';
import { LevelCell } from './LevelCell';
import { figuresOfRows, isTroubled, type QueueRow } from './queueRows';

/** Healthy queues fill the table up to this many rows; the rest fold into one. */
const ROW_COUNT_MIN = 6;
const ROW_COUNT_MAX = 30;

interface Props {
  /** Worst first. */
  rows: QueueRow[];
  total: ServiceFigures | undefined;
  unfolded: boolean;
  now: number;
}

/** The queues with what waits now and today's figures. */
export function QueueTable({ rows, total, unfolded, now }: Props): ReactNode {
  const t = useText();
  const count = unfolded
    ? rows.length
    : Math.min(ROW_COUNT_MAX, Math.max(ROW_COUNT_MIN, rows.filter(isTroubled).length));
  const folded = rows.slice(count);
  const column = (id: Parameters<typeof t>[0], className: string) => (
    <th scope="col" className={className}>
      {t(id)}
    </th>
  );
  return (
    <table className="floor-table queue-table" aria-label={t('floor.queues')}>
      <thead>
        <tr>
          {column('floor.worstFirst', '')}
          {column('floor.waiting', 'narrow')}
          {column('floor.longest', 'narrow')}
          {column('board.level', '')}
          {column('floor.target', 'wide tight')}
          {column('floor.trend', 'wide')}
          {column('floor.offered', 'wide narrow')}
          {column('floor.abandoned', 'wide')}
          {column('floor.asa', 'wide tight')}
          {column('floor.aht', 'wide tight')}
        </tr>
      </thead>
      <tbody>
        {rows.slice(0, count).map((row) => (
          <Row key={row.queue.queueId} {...row} now={row.queue.waitingCount > 0 ? now : 0} />
        ))}
        {folded.length > 0 && (
          <tr>
            <th scope="row">
              <Link to="/floor" search={(old) => ({ ...old, queues: 'all' })} className="cut fold">
                {t(folded.some(isTroubled) ? 'floor.more' : 'floor.folded', { count: folded.length })}
              </Link>
            </th>
            <Cells rows={folded} figures={figuresOfRows(folded)} now={now} />
          </tr>
        )}
      </tbody>
      {rows.length > 1 && (
        <tfoot>
          <tr>
            <th scope="row">
              {unfolded ? (
                <Link to="/floor" search={(old) => ({ ...old, queues: undefined })} className="cut fold">
                  {t('floor.fold', { count: rows.length })}
                </Link>
              ) : (
                t('floor.allQueues', { count: rows.length })
              )}
            </th>
            <Cells rows={rows} figures={total} now={now} />
          </tr>
        </tfoot>
      )}
    </table>
  );
}

/** Of hundreds of queues, only those that changed or have a running timer are drawn again. */
const Row = memo(function QueueTableRow({ now, ...row }: QueueRow & { now: number }): ReactNode {
  const name = useNames();
  const { queue, today } = row;
  return (
    <tr>
      <th scope="row">
        <Link to="/queues/$queue" params={{ queue: queue.queueId }} className="cut">
          {queue.name} <span className="quiet">· {name(queue.companyId)}</span>
        </Link>
      </th>
      <Cells rows={[row]} figures={today && figuresOf(today.counts)} own={row} now={now} />
    </tr>
  );
});

/** The figures of one queue (`own`), or the sum of several. */
function Cells(props: {
  rows: QueueRow[];
  figures: ServiceFigures | undefined;
  own?: QueueRow;
  now: number;
}): ReactNode {
  const { rows, figures, own, now } = props;
  const { number, percent, shortPercent } = useFormats();
  const waiting = rows.map((it) => it.queue).filter((it) => it.waitingCount > 0);
  const longest =
    waiting.length > 0 ? now - Math.min(...waiting.map((it) => Number(it.longestWaitingSinceMs))) : undefined;
  const target = own?.today?.targetBasisPoints ? own.today.targetBasisPoints / 10_000 : undefined;
  const onTarget = target !== undefined && (figures?.level ?? -1) >= target;
  return (
    <>
      <td>
        <b>{number(waiting.reduce((sum, it) => sum + it.waitingCount, 0))}</b>
      </td>
      <td className={own?.longWait ? 'missed' : ''}>{shown(longest, duration)}</td>
      <LevelCell today={figures?.level} row={own} onTarget={onTarget} />
      <td className="wide quiet">{own && shown(target, shortPercent)}</td>
      <td className="wide">{own?.today && <Trend of={own.today} target={target} atRisk={own.atRisk} />}</td>
      <td className="wide">{shown(figures?.offered, number)}</td>
      <td className="wide">{shown(figures?.abandonRate, percent)}</td>
      <td className="wide">{shown(figures?.asa, duration)}</td>
      <td className="wide">{shown(figures?.aht, duration)}</td>
    </>
  );
}

const TREND = { width: 72, height: 22 };

/** The service level of each of the last quarter-hours, against the target. */
function Trend({ of, target, atRisk }: { of: QueueToday; target: number | undefined; atRisk: boolean }): ReactNode {
  const t = useText();
  const { shortPercent, list } = useFormats();
  const points = of.trend.flatMap(({ numerator, denominator }, index) =>
    denominator === '0'
      ? []
      : [
          {
            x: 2 + (index * (TREND.width - 4)) / (of.trend.length - 1),
            level: Number(numerator) / Number(denominator),
          },
        ],
  );
  if (points.length === 0) return null;
  const least = Math.min(0.6, target ?? 1, ...points.map((it) => it.level));
  const y = (level: number) => 2 + ((1 - level) / (1 - least)) * (TREND.height - 4);
  const levels = list(points.map((it) => shortPercent(Math.round(it.level * 100) / 100)));
  return (
    <svg
      {...TREND}
      className={atRisk ? 'trend at-risk' : 'trend'}
      role="img"
      aria-label={t('floor.trendOf', { levels })}
    >
      {target !== undefined && <line x2={TREND.width} y1={y(target)} y2={y(target)} />}
      <path d={`M${points.map((it) => `${it.x} ${y(it.level)}`).join('L')}h0.1`} />
    </svg>
  );
}
