import { useNavigate, useSearch } from '@tanstack/react-router';
import { memo, useEffect, useMemo, useRef, useState, type ReactNode } from 'react';

import { useNamed, useNames } from '../../../api/names';
import { useNow } from '../../../app/now';
import { useFormats, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { STATE_NAMES, STATES, type State } from '../../staff/activity';
import { StateMark } from '../../staff/AgentState';
import { Shortcuts } from '../../staff/Shortcuts';
import { Filter } from '../Filter';
import { AgentPanel } from './AgentPanel';
import { AgentTable } from './AgentTable';
import { AddToQueue, ChangeSkills } from './ChangeSkills';
import { SendMessage } from './Messages';
import { OutcomeNotice, type Outcome } from './OutcomeNotice';
import { countByState, matching, sorted, type AgentRow } from './rows';
import { SetState } from './SetState';
import { useAgentRows } from './useAgentRows';

/** The table is filtered once typing has paused for this long, so that it never delays a key. */
const TYPING_PAUSE_MS = 150;
const NONE: ReadonlySet<string> = new Set();
const FILTERS = ['q', 'state', 'skill', 'able', 'team', 'client', 'site'] as const;

/** The agents: totals by state, filters, the table, actions on a selection, and one agent's panel. */
export function Agents(): ReactNode {
  const t = useText();
  const name = useNames();
  const search = useSearch({ from: '/operator/floor' });
  const { q, state, skill, able, sort } = search;
  const navigate = useNavigate({ from: '/floor' });
  const change = (next: Record<string, string | undefined>) =>
    void navigate({ search: (old) => ({ ...old, ...next }), replace: true, resetScroll: false });
  const { everyone, rows, known, agents, roster } = useAgentRows(search);
  const ticking = useNow(1000);
  // Timers stop with the data.
  const now = agents.error ? agents.heardAt : ticking;
  // A selection belongs to the filter under which it was made, so that no action reaches agents that a new filter hides.
  const filter = JSON.stringify(FILTERS.map((it) => search[it]));
  const [selection, setSelection] = useState({ filter, ids: NONE });
  if (selection.filter !== filter) setSelection({ filter, ids: NONE });
  const select = (ids: ReadonlySet<string>) => setSelection({ filter, ids });
  const [pointed, setPointed] = useState(false);
  const [outcome, setOutcome] = useState<Outcome | null>(null);
  const found = useMemo(() => {
    const ofQueue = roster.data?.queues.find((it) => it.queueId === able)?.skills ?? [];
    return matching(rows, { q, state, skills: skill ? [...ofQueue, { skillId: skill, level: 1 }] : ofQueue });
  }, [rows, q, state, skill, able, roster.data]);
  const shown = useOrder(found, sort, filter, pointed || selection.ids.size > 0);
  const selected = selection.ids.size > 0 ? shown.filter((it) => selection.ids.has(it.id)) : [];
  const filtered = FILTERS.some((it) => search[it]);
  const open = search.agent ? everyone.find((it) => it.id === search.agent) : undefined;
  const done = (result: Outcome) => {
    setOutcome(result);
    select(NONE);
  };
  return (
    <div className={agents.error ? 'floor-bottom outdated' : 'floor-bottom'}>
      <section className="pane floor-agents" aria-label={t('agents.title')}>
        <Totals rows={rows} known={known} chosen={state} choose={(next) => change({ state: next })} />
        <div className="acts">
          <Search text={q ?? ''} change={(text) => change({ q: text || undefined })} />
          <TableFilters />
          {able && (
            <button type="button" className="small chosen" onClick={() => change({ able: undefined })}>
              {t('agents.ableFor', { queue: name(able) })} ×
            </button>
          )}
          {filtered && (
            <button
              type="button"
              className="link small"
              onClick={() => change(Object.fromEntries([...FILTERS, 'add'].map((it) => [it, undefined])))}
            >
              {t('agents.clearFilters')}
            </button>
          )}
          <span className="small quiet agent-count" role="status">
            {known && t('agents.shown', { count: shown.length })}
          </span>
          <Shortcuts
            of={[
              ['f', 'agents.search'],
              ['j k', 'shortcuts.rows'],
              ['Enter', 'shortcuts.open'],
              ['x', 'shortcuts.select'],
              ['Shift x', 'shortcuts.range'],
              ['l', 'monitor.listen'],
              ['w', 'monitor.whisper'],
              ['b', 'monitor.barge'],
              ['s', 'monitor.stop'],
              ['Esc', 'panel.close'],
            ]}
          />
        </div>
        <Late of={roster} />
        {agents.stale && <p className="late">{t('floor.stale')}</p>}
        {search.add && <p className="small quiet">{t('agents.pickFor', { queue: name(search.add) })}</p>}
        <AgentTable rows={shown} now={now} selected={selection.ids} select={select} point={setPointed}>
          {known && filtered && shown.length === 0 && (
            <p className="quiet no-agents">{t(rows.length > 0 ? 'agents.noMatch' : 'agents.noneHere')}</p>
          )}
        </AgentTable>
        {outcome && <OutcomeNotice of={outcome} replace={setOutcome} />}
        {selected.length > 0 && (
          <div className="bulk" role="group" aria-label={t('bulk.title')}>
            <b>{t('bulk.selected', { count: selected.length })}</b>
            <AddToQueue rows={selected} done={done} />
            <ChangeSkills rows={selected} done={done} />
            <SetState agents={selected.map((it) => it.agent)} done={done} />
            <SendMessage rows={selected} done={done} />
            <button type="button" onClick={() => select(NONE)}>
              {t('bulk.clear')}
            </button>
          </div>
        )}
      </section>
      {open && <AgentPanel key={open.id} row={open} now={now} done={setOutcome} />}
    </div>
  );
}

/** Hundreds of skills are not drawn again for each change of an agent. */
const TableFilters = memo(function TableFilterList(): ReactNode {
  const t = useText();
  const [teams, skills] = [useNamed('', 'tem'), useNamed('', 'skl')];
  const states = [
    ...STATES.map((id) => ({ id, name: t(STATE_NAMES[id]) })),
    { id: 'overdue', name: t('agents.overdueOnly') },
  ];
  return (
    <>
      <Filter name="team" label={t('agents.team')} any={t('agents.allTeams')} of={teams.filter((it) => !it.removed)} />
      <Filter
        name="skill"
        label={t('agents.bySkill')}
        any={t('agents.allSkills')}
        of={skills.filter((it) => !it.removed)}
      />
      <Filter name="state" label={t('agents.state')} any={t('agents.allStates')} of={states} />
    </>
  );
});

/** Sorts the rows. While `held`, they keep their places, so that none moves away under the pointer. */
function useOrder(rows: AgentRow[], by: string | undefined, filter: string, held: boolean): AgentRow[] {
  const fresh = useMemo(() => sorted(rows, by), [rows, by]);
  const view = `${by} ${filter}`;
  const [kept, setKept] = useState<{ view: string; places: Map<string, number> } | null>(null);
  if (held && kept?.view !== view) setKept({ view, places: new Map(fresh.map((it, index) => [it.id, index])) });
  if (!held && kept) setKept(null);
  return useMemo(() => {
    if (!kept) return fresh;
    const place = (row: AgentRow) => kept.places.get(row.id) ?? kept.places.size;
    return fresh.toSorted((one, other) => place(one) - place(other));
  }, [fresh, kept]);
}

interface TotalsProps {
  rows: AgentRow[];
  known: boolean;
  chosen: string | undefined;
  choose: (state: State | undefined) => void;
}

function Totals({ rows, known, chosen, choose }: TotalsProps): ReactNode {
  const t = useText();
  const { number } = useFormats();
  const counts = countByState(rows);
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
      data-key="F"
      aria-label={t('agents.search')}
      placeholder={t('agents.searchBy')}
      onChange={({ target }) => {
        clearTimeout(timer.current);
        timer.current = window.setTimeout(() => change(target.value), TYPING_PAUSE_MS);
      }}
    />
  );
}
