import { useQuery } from '@tanstack/react-query';
import { Link, useSearch } from '@tanstack/react-router';
import { useVirtualizer } from '@tanstack/react-virtual';
import { useEffect, useEffectEvent, useMemo, useRef, type ReactNode } from 'react';

import { figuresQuery } from '../../../api/floor';
import { useNames } from '../../../api/names';
import { duration } from '../../../format/duration';
import { useFormats, useText } from '../../../i18n/text';
import { AgentState } from '../../staff/AgentState';
import { shortcutOf } from '../../staff/Shortcuts';
import { useSiteNames } from '../siteNames';
import { timed, type AgentRow } from './rows';

const ROW_PX = 32;
const TEXT_ENTRY = 'input:not([type=checkbox]), textarea, select, [role=dialog]';

interface Props {
  rows: AgentRow[];
  now: number;
  selected: ReadonlySet<string>;
  select: (ids: ReadonlySet<string>) => void;
  /** Reports whether the pointer is over the rows. */
  point: (pointed: boolean) => void;
  /** Stands below the rows. */
  children: ReactNode;
}

interface Handled {
  count: number;
  ms: number;
}

const NOTHING: Handled = { count: 0, ms: 0 };

/** What each agent has handled today, for the chosen client or for all; `undefined` while that is not known. */
function useHandled(client: string | undefined): Map<string, Handled> | undefined {
  const lines = useQuery(figuresQuery(true)).data?.agents;
  return useMemo(() => {
    const sums = new Map<string, Handled>();
    for (const line of lines?.filter((it) => !client || it.companyId === client) ?? []) {
      const { count, ms } = sums.get(line.agentId) ?? NOTHING;
      sums.set(line.agentId, { count: count + Number(line.handledCount), ms: ms + Number(line.handleMs) });
    }
    return lines && sums;
  }, [lines, client]);
}

/** A virtualised table: only the rows in view are in the document. */
export function AgentTable({ rows, now, selected, select, point, children }: Props): ReactNode {
  const t = useText();
  const [name, siteName] = [useNames(), useSiteNames()];
  const { number } = useFormats();
  const { agent: open, sort, client } = useSearch({ from: '/operator/floor' });
  const handled = useHandled(client);
  const scroller = useRef<HTMLDivElement>(null);
  const anchor = useRef('');
  const virtual = useVirtualizer({
    count: rows.length,
    getScrollElement: () => scroller.current,
    estimateSize: () => ROW_PX,
    overscan: 8,
  });
  const toggle = (index: number, range: boolean) => {
    const id = rows[index]?.id ?? '';
    const from = range ? rows.findIndex((it) => it.id === anchor.current) : -1;
    const span = from < 0 ? [id] : rows.slice(Math.min(from, index), Math.max(from, index) + 1).map((it) => it.id);
    anchor.current = id;
    select(new Set(from < 0 && selected.has(id) ? [...selected].filter((it) => it !== id) : [...selected, ...span]));
  };
  const onKey = useEffectEvent((event: KeyboardEvent) => {
    if (!(event.target instanceof Element) || event.target.closest(TEXT_ENTRY)) return;
    const key = shortcutOf(event);
    const here = event.target.closest<HTMLElement>('tr[data-index]')?.dataset.index;
    if (here && (key === 'X' || key === 'Shift+X')) toggle(Number(here), event.shiftKey);
    if (key !== 'J' && key !== 'K') return;
    // Focusing scrolls, and the overscan keeps the next row in the document.
    const next = here ? Number(here) + (key === 'J' ? 1 : -1) : (virtual.range?.startIndex ?? 0);
    scroller.current?.querySelector<HTMLElement>(`tr[data-index="${next}"] a`)?.focus();
  });
  useEffect(() => {
    document.addEventListener('keydown', onKey);
    return () => document.removeEventListener('keydown', onKey);
  }, []);
  const items = virtual.getVirtualItems();
  const all = rows.length > 0 && rows.every((it) => selected.has(it.id));
  const sortable = (by: string | undefined, title: string, className: string) => (
    <th
      scope="col"
      className={className}
      aria-sort={sort === by ? (by === 'time' ? 'descending' : 'ascending') : undefined}
    >
      <Link to="/floor" search={(old) => ({ ...old, sort: by })} replace resetScroll={false}>
        {title}
      </Link>
    </th>
  );
  return (
    <div ref={scroller} className="agent-rows">
      <table className="floor-table agent-table" aria-label={t('agents.title')} aria-rowcount={rows.length + 1}>
        <thead>
          <tr aria-rowindex={1}>
            <th scope="col" className="tick">
              <input
                type="checkbox"
                aria-label={t('bulk.selectAll', { count: rows.length })}
                checked={all}
                onChange={() => select(new Set(all ? [] : rows.map((it) => it.id)))}
              />
            </th>
            {sortable('name', t('agents.agent'), '')}
            {sortable(undefined, t('agents.state'), '')}
            {sortable('time', t('agents.time'), 'figure')}
            <th scope="col" className="wide serving">
              {t('agents.serving')}
            </th>
            <th scope="col" className="wide">
              {t('agents.teamAndSite')}
            </th>
            <th scope="col" className="wide figure">
              {t('agents.handled')}
            </th>
            <th scope="col" className="wide figure">
              {t('floor.aht')}
            </th>
          </tr>
        </thead>
        <tbody onPointerEnter={() => point(true)} onPointerLeave={() => point(false)}>
          <Gap px={items[0]?.start ?? 0} />
          {items.map(({ index }) => {
            const row = rows[index];
            if (!row) return null;
            const kind = row.id === open ? 'open' : selected.has(row.id) ? 'selected' : '';
            return (
              <tr key={row.id} data-index={index} aria-rowindex={index + 2} className={kind}>
                <td className="tick">
                  <input
                    type="checkbox"
                    aria-label={t('bulk.select', { name: row.name })}
                    checked={selected.has(row.id)}
                    onChange={({ nativeEvent }) => toggle(index, (nativeEvent as MouseEvent).shiftKey)}
                  />
                </td>
                <Cells
                  row={row}
                  handled={handled && (handled.get(row.id) ?? NOTHING)}
                  now={now}
                  name={name}
                  siteName={siteName}
                  number={number}
                />
              </tr>
            );
          })}
          <Gap px={virtual.getTotalSize() - (items.at(-1)?.end ?? 0)} />
        </tbody>
      </table>
      {children}
    </div>
  );
}

function Gap({ px }: { px: number }): ReactNode {
  if (px <= 0) return null;
  return (
    <tr aria-hidden="true">
      <td style={{ height: px }} />
    </tr>
  );
}

interface CellsProps {
  row: AgentRow;
  handled: Handled | undefined;
  now: number;
  name: (id: string) => string;
  siteName: (id: string) => string;
  number: (value: number) => string;
}

function Cells({ row, handled, now, name, siteName, number }: CellsProps): ReactNode {
  const t = useText();
  const { agent, state, exceededLimitMs } = row;
  const troubled = state === 'unreachable' || exceededLimitMs > 0;
  const serving = () => {
    if (exceededLimitMs > 0) return t('agents.overLimit', { time: duration(now - row.since - exceededLimitMs) });
    if (state === 'unreachable') return t(agent.lost ? 'agents.deskLost' : 'agents.noPhone');
    return agent.slots.map((it) => `${name(it.companyId)} · ${name(it.queueId)}`).join(', ');
  };
  return (
    <>
      <th scope="row">
        <Link to="/floor" search={(old) => ({ ...old, agent: row.id })} resetScroll={false} className="cut">
          {row.name}
        </Link>
      </th>
      <td>
        <AgentState of={agent} />
      </td>
      <td className={troubled ? 'figure missed' : 'figure'}>{timed(row) ? duration(now - row.since) : '–'}</td>
      <td className={troubled ? 'wide serving missed' : 'wide serving'}>{serving()}</td>
      <td className="wide quiet">{[name(row.teamId), siteName(row.siteId)].filter(Boolean).join(', ')}</td>
      <td className="wide figure">{handled ? number(handled.count) : '–'}</td>
      <td className="wide figure">{handled?.count && handled.ms ? duration(handled.ms / handled.count) : '–'}</td>
    </>
  );
}
