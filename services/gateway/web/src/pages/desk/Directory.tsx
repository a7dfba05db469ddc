import { useMutation, useQuery } from '@tanstack/react-query';
import { useEffect, useMemo, useRef, useState, type KeyboardEvent, type ReactNode } from 'react';

import { desk, draftOwner, drafts, type Slot, type TransferTarget } from '../../api/desk/desk';
import { namesQuery } from '../../api/names';
import { useAgents } from '../../api/operator';
import { useMay } from '../../app/session';
import { useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { Failed } from '../../parts/Why';
import { AgentState } from '../staff/AgentState';
import { destinations, KINDS, matching, type Destination, type Kind } from './destinations';

/** More than an agent reads through. The search narrows them down. */
const SHOWN_COUNT_MAX = 50;

interface Props {
  agentId: string;
  slot: Slot;
  close: () => void;
  done: () => void;
}

/** Colleagues, queues and external numbers, to consult or to transfer the caller to. */
export function Directory({ agentId, slot, close, done }: Props): ReactNode {
  const t = useText();
  const read = useQuery(namesQuery());
  const [text, setText] = useState('');
  const [kind, setKind] = useState<Kind | 'all'>('all');
  const [activeId, setActiveId] = useState('');
  const field = useRef<HTMLInputElement>(null);
  useEffect(() => field.current?.focus(), []);
  const all = useMemo(
    () => destinations(read.data?.names ?? [], agentId, slot.companyId),
    [read.data, agentId, slot.companyId],
  );
  const found = matching(all, text).filter((it) => kind === 'all' || it.kind === kind);
  const shown = found.slice(0, SHOWN_COUNT_MAX);
  const active = shown.find((it) => it.id === activeId) ?? shown[0];
  const sending = useMutation({
    mutationFn: async ({ command, to }: { command: typeof desk.transfer; to: TransferTarget }) => {
      // The note goes with the call. If that fails it stays a draft, and the caller does not wait for it.
      await Promise.allSettled([drafts.publishNote(draftOwner(agentId, slot))]);
      await command(agentId, slot.contactId, to);
    },
    onSuccess: done,
  });
  const send = (command: typeof desk.transfer, { to }: Destination) =>
    sending.isPending || sending.mutate({ command, to });
  const onKey = (event: KeyboardEvent) => {
    if (!active || event.nativeEvent.isComposing) return;
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (step) setActiveId(shown[shown.indexOf(active) + step]?.id ?? active.id);
    else if (event.key === 'Enter' && (text || activeId))
      send(active.kind === 'queue' ? desk.transfer : desk.consult, active);
    else return;
    event.preventDefault();
  };
  return (
    <section className="pane directory" aria-label={t('transfer.title')}>
      <div className="spread">
        <h2>{t('transfer.title')}</h2>
        <button type="button" className="link" data-key="Escape" onClick={close}>
          {t('panel.close')}
        </button>
      </div>
      <input
        ref={field}
        type="search"
        data-key="Slash"
        aria-label={t('transfer.search')}
        placeholder={t('transfer.search')}
        value={text}
        onChange={(event) => setText(event.target.value)}
        onKeyDown={onKey}
      />
      <div className="kinds">
        {(['all', ...KINDS] as const).map((it) => (
          <button key={it} type="button" className="small" aria-pressed={it === kind} onClick={() => setKind(it)}>
            {t('transfer.kinds', { kind: it })}
          </button>
        ))}
      </div>
      <Late of={read} />
      <Failed of={sending} />
      <ul>
        {shown.map((it) => (
          <Entry key={it.id} of={it} active={it === active} activate={() => setActiveId(it.id)}>
            {it.kind !== 'queue' && (
              <button type="button" className="small main" onClick={() => send(desk.consult, it)}>
                {t('transfer.consult')}
              </button>
            )}
            <button
              type="button"
              className={it.kind === 'queue' ? 'small main' : 'small'}
              onClick={() => send(desk.transfer, it)}
            >
              {t('transfer.now')}
            </button>
          </Entry>
        ))}
      </ul>
      <p className="small quiet" role="status">
        {read.data && t('transfer.found', { count: found.length, shown: shown.length })}
        <span className="unseen"> {active?.name}</span>
      </p>
      <p className="small quiet directory-help">{t('transfer.help')}</p>
    </section>
  );
}

function Entry(props: { of: Destination; active: boolean; activate: () => void; children: ReactNode }): ReactNode {
  const { of, active, activate, children } = props;
  const t = useText();
  // Only supervisors may read other agents' states.
  const withPresence = useMay('supervise') && of.kind === 'agent';
  const item = useRef<HTMLLIElement>(null);
  useEffect(() => {
    if (active) item.current?.scrollIntoView({ block: 'nearest' });
  }, [active]);
  return (
    <li ref={item} className={active ? 'active' : ''}>
      <button type="button" className="spread destination" aria-expanded={active} onClick={activate}>
        <span>{of.name}</span>
        <span className="small">
          {withPresence ? <ColleagueState id={of.id} /> : t('transfer.kind', { kind: of.kind })}
        </span>
      </button>
      {active && <div className="acts">{children}</div>}
    </li>
  );
}

function ColleagueState({ id }: { id: string }): ReactNode {
  const { all, error } = useAgents();
  const agent = all?.find((it) => it.agentId === id);
  return agent && !error ? <AgentState of={agent} /> : '–';
}
