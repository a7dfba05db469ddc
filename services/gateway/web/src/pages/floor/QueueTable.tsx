import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { useNames } from '../../api/names';
import type { Figures } from '../../api/reports/reporting';
import { duration } from '../../format/duration';
import { useFormats, useText } from '../../i18n/text';
import { USUAL } from '../../report/figures/tally';
import { metricOf, type Today } from './figures';
import { isHealthy, type QueueRow } from './rows';

/** Healthy queues fill the table up to this many rows; the rest fold into one. */
const ROW_COUNT_MIN = 6;

interface Props {
  /** Worst first. */
  rows: QueueRow[];
  /** By client. A contact that passes through two queues is in two rows, but once in its client's total. */
  totals: Today['known'];
  unfolded: boolean;
  now: number;
  waitMsMin: number;
}

/** The queues with what waits now and today's figures. */
export function QueueTable({ rows, totals, unfolded, now, waitMsMin }: Props): ReactNode {
  const t = useText();
  const name = useNames();
  const shownCount = Math.max(ROW_COUNT_MIN, rows.findLastIndex((it) => !isHealthy(it)) + 1);
  const [shown, folded] = unfolded ? [rows, []] : [rows.slice(0, shownCount), rows.slice(shownCount)];
  const cells = (of: QueueRow[], sums = of.flatMap((it) => it.figures ?? []), own?: QueueRow) => (
    <Cells of={of} sums={sums} own={own} now={now} waitMsMin={waitMsMin} />
  );
  return (
    <table className="floor-table queue-table" aria-label={t('floor.queues')}>
      <thead>
        <tr>
          <th scope="col">{t('floor.worstFirst')}</th>
          <th scope="col">{t('floor.waiting')}</th>
          <th scope="col">{t('floor.longest')}</th>
          <th scope="col">{t('floor.level')}</th>
          {(['floor.target', 'floor.offered', 'floor.abandoned', 'floor.asa', 'floor.aht'] as const).map((id) => (
            <th key={id} scope="col" className="wide">
              {t(id)}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {shown.map((row) => (
          <tr key={row.queue.queueId}>
            <th scope="row">
              <Link to="/queues/$queue" params={{ queue: row.queue.queueId }} className="cut">
                {row.queue.name} <span className="quiet">· {name(row.queue.companyId)}</span>
              </Link>
            </th>
            {cells([row], row.figures, row)}
          </tr>
        ))}
        {folded.length > 0 && (
          <tr>
            <th scope="row">
              <Link to="/floor" search={(old) => ({ ...old, queues: 'all' })} className="cut fold">
                {t('floor.folded', { count: folded.length })}
              </Link>
            </th>
            {cells(folded)}
          </tr>
        )}
      </tbody>
      {rows.length > 1 && (
        <tfoot>
          <tr>
            <th scope="row">{t('floor.allQueues', { count: rows.length })}</th>
            {cells(
              rows,
              [...totals.values()].flatMap((it) => it ?? []),
            )}
          </tr>
        </tfoot>
      )}
    </table>
  );
}

const shown = (value: number | undefined, write: (value: number) => string) =>
  value === undefined ? '–' : write(value);

/** The figures of one queue (`own`), or the sum of several. A sum is unknown while one of its parts is. */
function Cells(props: {
  of: QueueRow[];
  sums: Figures[];
  own: QueueRow | undefined;
  now: number;
  waitMsMin: number;
}): ReactNode {
  const { of, sums, own, now, waitMsMin } = props;
  const t = useText();
  const { number, percent, shortPercent } = useFormats();
  const known = of.every((it) => it.figures);
  const figures = known ? sums : [];
  const waiting = of.map((it) => it.queue).filter((it) => it.waitingCount > 0);
  const waits = waiting.map((it) => now - Number(it.longestWaitingSinceMs));
  const longest = waits.length > 0 ? Math.max(...waits) : undefined;
  return (
    <>
      <td>
        <b>{number(waiting.reduce((sum, it) => sum + it.waitingCount, 0))}</b>
      </td>
      <td className={longest !== undefined && longest >= waitMsMin ? 'missed' : ''}>{shown(longest, duration)}</td>
      <td className={own?.missed ? 'missed short' : ''}>
        {shown(own ? own.level : metricOf(figures, 'service_level', USUAL), percent)}
        {own?.missed && <span className="unseen">{t('floor.belowTarget')}</span>}
      </td>
      <td className="wide quiet">{own && shown(own.target, shortPercent)}</td>
      <td className="wide">{known ? number(figures.reduce((sum, it) => sum + Number(it.enteredCount), 0)) : '–'}</td>
      <td className="wide">{shown(metricOf(figures, 'abandonment', 'of_entered'), percent)}</td>
      <td className="wide">{shown(metricOf(figures, 'average_speed_of_answer'), duration)}</td>
      <td className="wide">{shown(metricOf(figures, 'average_handling_time'), duration)}</td>
    </>
  );
}
