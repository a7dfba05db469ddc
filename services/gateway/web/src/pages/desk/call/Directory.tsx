import { keepPreviousData, useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { useState, type KeyboardEvent, type ReactNode } from 'react';

import type { TransferTarget } from '../../../api/desk/call';
import { transferTargetsQuery } from '../../../api/desk/day';
import { useNames } from '../../../api/names';
import { useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { Failed } from '../../../parts/Why';
import { destinations, inOrder, numberIn, type Destination } from './destinations';
import { DirectoryEntry } from './DirectoryEntry';
import { DockPane } from './Dock';

const KINDS = ['all', 'agent', 'queue'] as const;
/** 200 bytes of Cyrillic. */
const SEARCH_LENGTH_MAX = 100;

export interface DirectoryAction {
  title: string;
  send: (to: TransferTarget) => Promise<unknown>;
}

interface Props {
  title: string;
  help?: string;
  agentId: string;
  /** The contact whose client's queues are listed. Without one there are only colleagues. */
  contactId?: string;
  /** A digital contact cannot go to an external number. */
  digital?: boolean;
  /** `Enter` chooses the first. */
  actions: DirectoryAction[];
  close: () => void;
}

/** Colleagues with their presence, queues with their backlog, and external numbers. */
export function Directory({ title, help, agentId, contactId = '', digital, actions, close }: Props): ReactNode {
  const t = useText();
  const name = useNames();
  const queries = useQueryClient();
  const [text, setText] = useState('');
  const [kind, setKind] = useState<(typeof KINDS)[number]>('all');
  const [activeId, setActiveId] = useState('');
  const search = text.trim();
  const query = transferTargetsQuery(agentId, contactId, numberIn(search) ? '' : search);
  const read = useQuery({ ...query, placeholderData: keepPreviousData });
  const listed = (all: Destination[]) =>
    all.filter((it) => (it.kind === 'number' ? contactId && !digital : kind === 'all' || it.kind === kind));

  const all = destinations(read.data, search);
  const [order, setOrder] = useState<{ search?: string; ids: string[] }>({ ids: [] });
  if (read.data && !read.isPlaceholderData && order.search !== search)
    setOrder({ search, ids: all.map((it) => it.id) });
  const shown = listed(inOrder(all, order.ids));
  const active = shown.find((it) => it.id === activeId) ?? shown[0];

  const sending = useMutation({
    mutationFn: async ({ action, to }: { action: DirectoryAction; to: Destination | undefined }) => {
      // `Enter` may come before the answer to what was typed.
      const found = to ?? listed(destinations(await queries.fetchQuery(query), search))[0];
      if (!found) return;
      await action.send(found.to);
      close();
    },
  });
  const send = (action: DirectoryAction | undefined, to: Destination | undefined) => {
    if (action && !sending.isPending) sending.mutate({ action, to });
  };
  const onKey = (event: KeyboardEvent) => {
    if (event.nativeEvent.isComposing) return;
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (step && active) setActiveId(shown[shown.indexOf(active) + step]?.id ?? active.id);
    else if (event.key === 'Enter' && (search || activeId))
      send(actions[Number(event.shiftKey)], read.isPlaceholderData && !activeId ? undefined : active);
    else return;
    event.preventDefault();
  };
  const counts = { all: 0, agent: read.data?.colleagueCount ?? 0, queue: read.data?.queues.length ?? 0 };
  const label = t(digital ? 'transfer.searchDigital' : contactId ? 'transfer.search' : 'transfer.searchColleagues');
  return (
    <DockPane title={title} close={close}>
      <input
        type="search"
        data-key="F"
        aria-label={label}
        placeholder={label}
        maxLength={SEARCH_LENGTH_MAX}
        value={text}
        onChange={(event) => {
          setText(event.target.value);
          setActiveId('');
          sending.reset();
        }}
        onKeyDown={onKey}
      />
      {contactId && (
        <div className="kinds">
          {KINDS.map((it) => (
            <button key={it} type="button" className="bare" aria-pressed={it === kind} onClick={() => setKind(it)}>
              {t('transfer.kinds', { kind: it })} {it !== 'all' && read.data && counts[it]}
            </button>
          ))}
        </div>
      )}
      <Late of={read} />
      <Failed of={sending} />
      <ul className={read.error ? 'quiet' : ''}>
        {shown.map((it) => (
          <DirectoryEntry key={it.id} of={it} active={it === active} activate={() => setActiveId(it.id)}>
            {actions.map((action, index) => (
              <button
                key={action.title}
                type="button"
                className={index === 0 ? 'small main' : 'small'}
                onClick={() => send(action, it)}
              >
                {action.title}
                {index === 0 && <kbd aria-hidden="true">Enter</kbd>}
              </button>
            ))}
          </DirectoryEntry>
        ))}
      </ul>
      <p className="small quiet" role="status">
        {read.data && !active && t('transfer.nothing')}
        {read.data && counts.agent > read.data.colleagues.length && t('transfer.more')}
        <span className="unseen"> {active?.kind === 'number' ? active.id : name(active?.id ?? '')}</span>
      </p>
      {help && <p className="small quiet dock-help">{help}</p>}
    </DockPane>
  );
}
