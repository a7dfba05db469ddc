import { useNavigate, useSearch } from '@tanstack/react-router';
import { useEffect, useMemo, useRef, useState, type ReactNode } from 'react';

import type { Figures } from '../../api/reports/reporting';
import { useFormats, useText } from '../../i18n/text';
import { STATE_NAMES, STATES, type State } from '../staff/activity';
import { StateMark } from '../staff/AgentState';
import { Shortcuts } from '../staff/Shortcuts';
import { AgentTable } from './AgentTable';
import { matching, sorted, type AgentRow } from './rows';
import { OutcomeNotice, SetState, type Outcome } from './SetState';

/** The table is filtered once typing has paused for this long, so that it never delays a key. */
const TYPING_PAUSE_MS = 150;
const NONE: ReadonlySet<string> = new Set();

interface Props {
  rows: AgentRow[];
  known: boolean;
  /** Today's figures by agent; `undefined` while they are not known. */
  today: Map<string, Figures[]> | undefined;
  now: number;
}

/** The agents: totals by state, search, the table, and actions on a selection. */
export function Agents({ rows, known, today, now }: Props): ReactNode {
  const t = useText();
  const { q, state, sort, client, site } = useSearch({ from: '/operator/floor' });
  const navigate = useNavigate({ from: '/floor' });
  const change = (next: Record<string, string | undefined>) =>
    void navigate({ search: (old) => ({ ...old, ...next }), replace: true, resetScroll: false });
  // A selection belongs to the filter under which it was made, so that no action reaches agents that a new filter hides.
  const filter = JSON.stringify([q, state, client, site]);
  const [selection, setSelection] = useState({ filter, ids: NONE });
  if (selection.filter !== filter) setSelection({ filter, ids: NONE });
  const select = (ids: ReadonlySet<string>) => setSelection({ filter, ids });
  const [pointed, setPointed] = useState(false);
  const [outcome, setOutcome] = useState<Outcome | null>(null);
  const ordered = useOrder(rows, sort, pointed || selection.ids.size > 0);
  const shown = useMemo(() => matching(ordered, { q, state }), [ordered, q, state]);
  const selected = shown.filter((it) => selection.ids.has(it.id));
  const filtered = Boolean(q || state || client || site);
  const clear = () => change({ q: undefined, state: undefined, client: undefined, site: undefined });
  return (
    <section className="pane floor-agents" aria-label={t('agents.title')}>
      <Totals rows={rows} known={known} chosen={state} choose={(next) => change({ state: next })} />
      <div className="acts">
        <Search text={q ?? ''} change={(text) => change({ q: text || undefined })} />
        {state === 'overdue' && <span className="small missed">{t('agents.overdueOnly')}</span>}
        {filtered && (
          <button type="button" className="link small" onClick={clear}>
            {t('agents.clearFilters')}
          </button>
        )}
        <span className="small quiet agent-count" role="status">
          {known && t('agents.shown', { count: shown.length })}
        </span>
        <Shortcuts
          of={[
            ['/', 'agents.search'],
            ['j k', 'shortcuts.rows'],
            ['Enter', 'shortcuts.open'],
            ['x', 'shortcuts.select'],
            ['Shift x', 'shortcuts.range'],
            ['l', 'monitor.listen'],
            ['w', 'monitor.whisper'],
            ['b', 'monitor.barge'],
            ['Esc', 'panel.close'],
          ]}
        />
      </div>
      <AgentTable rows={shown} today={today} now={now} selected={selection.ids} select={select} point={setPointed} />
      {outcome && <OutcomeNotice of={outcome} replace={setOutcome} />}
      {selected.length > 0 && (
        <div className="bulk" role="group" aria-label={t('bulk.title')}>
          <b>{t('bulk.selected', { count: selected.length })}</b>
          <SetState
            agents={selected.map((it) => it.agent)}
            done={(result) => {
              setOutcome(result);
              select(NONE);
            }}
          />
          <button type="button" onClick={() => select(NONE)}>
            {t('bulk.clear')}
          </button>
        </div>
      )}
    </section>
  );
}

/** Sorts the rows. While `held`, they keep their places, so that none moves away under the pointer. */
function useOrder(rows: AgentRow[], by: string | undefined, held: boolean): AgentRow[] {
  const fresh = useMemo(() => sorted(rows, by), [rows, by]);
  const [kept, setKept] = useState<{ by: string | undefined; places: Map<string, number> } | null>(null);
  if (held && (!kept || kept.by !== by)) setKept({ by, places: new Map(fresh.map((it, index) => [it.id, index])) });
  if (!held && kept) setKept(null);
  return useMemo(() => {
    if (!kept) return fresh;
    const place = (row: AgentRow) => kept.places.get(row.id) ?? kept.places.size;
    return fresh.toSorted((one, other) => place(one) - place(other));
  }, [fresh, kept]);
}

interface TotalsProps extends Pick<Props, 'rows' | 'known'> {
  chosen: string | undefined;
  choose: (state: State | undefined) => void;
}

function Totals({ rows, known, chosen, choose }: TotalsProps): ReactNode {
  const t = useText();
  const { number } = useFormats();
  const counts = new Map<State, number>();
  for (const { state } of rows) counts.set(state, (counts.get(state) ?? 0) + 1);
  const count = rows.length - (counts.get('out') ?? 0);
  return (
    <div className="heading">
      <h2>{known ? t('agents.signedIn', { count, all: rows.length }) : t('agents.title')}</h2>
      <div className="state-totals" role="group" aria-label={t('agents.byState')}>
        {STATES.filter((it) => it !== 'out').map((it) => (
          <button
            key={it}
            type="button"
            aria-pressed={it === chosen}
            onClick={() => choose(it === chosen ? undefined : it)}
          >
            <StateMark of={it} />
            <b>{known ? number(counts.get(it) ?? 0) : '–'}</b> {t(STATE_NAMES[it])}
          </button>
        ))}
      </div>
    </div>
  );
}

/** The address follows the field a moment later, so the field is not controlled by it while it has the focus. */
function Search({ text, change }: { text: string; change: (text: string) => void }): ReactNode {
  const t = useText();
  const field = useRef<HTMLInputElement>(null);
  const timer = useRef(0);
  useEffect(() => () => clearTimeout(timer.current), []);
  useEffect(() => {
    if (field.current && field.current !== document.activeElement) field.current.value = text;
  }, [text]);
  return (
    <input
      ref={field}
      type="search"
      data-key="Slash"
      aria-label={t('agents.search')}
      placeholder={t('agents.search')}
      onChange={({ target }) => {
        clearTimeout(timer.current);
        timer.current = window.setTimeout(() => change(target.value), TYPING_PAUSE_MS);
      }}
    />
  );
}
