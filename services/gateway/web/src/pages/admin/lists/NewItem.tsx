import { lazy, Suspense, type ReactNode } from 'react';

import { useClientFilter } from '../../../app/client';
import { useText } from '../../../i18n/text';
import { Refusal } from '../../../parts/Why';
import { useSetup } from '../changes/context';
import { add, textOf, type Kind } from '../changes/edits';
import { useWords } from '../changes/words';
import { Options, optionsOf } from '../fields/Fields';
import { INBOX_KINDS, type InboxKind } from '../forms/inboxKinds';
import { blank, inboxParts } from './blanks';

/** The dialog weighs more than all the rest of a list, which need not wait for it. */
const Action = lazy(() => import('../../../parts/Action').then((it) => ({ default: it.Action })));
const NewPrompt = lazy(() => import('../prompts/NewPrompt').then((it) => ({ default: it.NewPrompt })));

const OF_CLIENT = new Set<Kind>(['queue', 'flow', 'number', 'script', 'contract', 'inbox', 'canned_reply']);
const NUMBERED = new Set<Kind>(['number', 'blocklist_entry']);
const E164 = '\\+[0-9][0-9 \\(\\)\\-]{6,24}';

const digitsOf = (number: string) => number.replace('(0)', '').replaceAll(/[^+\d]/g, '');

interface Props {
  kind: Kind;
  /** The client, where the page is about one. */
  client?: string;
  title?: string;
  done: (key: string) => void;
}

/** Asks for what the id of a new definition depends on, and adds it to the change set. */
export function NewItem({ kind, client, title, done }: Props): ReactNode {
  const filter = useClientFilter();
  const t = useText();
  const setup = useSetup();
  const words = useWords();
  if (!setup.revision) return null;
  if (kind === 'prompt') {
    return (
      <Suspense>
        <NewPrompt done={done} />
      </Suspense>
    );
  }
  const create = async (form: FormData) => {
    const text = (field: string) => String(form.get(field) ?? '').trim();
    const newClient = text('clientName') ? blank(setup, 'company', text('clientName'), '') : undefined;
    const [owner, number] = [client ?? (textOf(newClient?.id) || text('client')), digitsOf(text('number'))];
    if (number && setup.item(kind === 'company' ? 'number' : kind, number)) throw new Refusal(t('setup.numberTaken'));
    const name = NUMBERED.has(kind) ? number || 'withheld' : text('name') || text('clientName') || setup.name(owner);
    const fields = blank(setup, kind, name, owner);
    if (kind === 'contract')
      fields.prices = [{ name: t('setup.contract.firstPrice'), measure: 'contact_time', price: '0.00 EUR per minute' }];
    const key = kind === 'contract' ? `${textOf(fields.id)}/1` : textOf(fields.id) || name;
    // A number needs a flow, and a flow needs a queue.
    const lineOwner = kind === 'company' ? key : owner;
    const needsFlow = kind === 'company' ? Boolean(number) : kind === 'number' && !fields.flow;
    const flow = needsFlow ? blank(setup, 'flow', t('setup.mainFlow'), lineOwner) : kind === 'flow' && fields;
    const queue = flow && !flow.queue && blank(setup, 'queue', t('setup.mainQueue'), lineOwner);
    if (queue) flow.queue = queue.id;
    const [inbox, inboxQueue] = kind === 'inbox' ? inboxParts(setup, text('transport') as InboxKind, name, owner) : [];
    setup.change((edits) => {
      if (newClient) add(edits, { kind: 'company', key: owner }, newClient);
      if (inboxQueue) add(edits, { kind: 'queue', key: textOf(inboxQueue.id) }, inboxQueue, owner);
      add(edits, { kind, key }, { ...fields, ...inbox }, owner);
      if (queue) add(edits, { kind: 'queue', key: textOf(queue.id) }, queue, lineOwner);
      if (!flow || !number) return;
      add(edits, { kind: 'flow', key: textOf(flow.id) }, flow, lineOwner);
      add(edits, { kind: 'number', key: number }, { number, flow: flow.id }, lineOwner);
    });
    done(key);
  };
  if (kind === 'contract' && client) {
    return (
      <button type="button" onClick={() => void create(new FormData())}>
        {title}
      </button>
    );
  }
  const clients = OF_CLIENT.has(kind) && !client ? optionsOf(setup.items('company')) : undefined;
  return (
    <Suspense>
      <Action
        title={title ?? t('setup.new')}
        about={title ? undefined : words.kind(kind)}
        signed={false}
        shortcut={client ? undefined : 'N'}
        act={(_, form) => create(form)}
      >
        {clients?.length === 0 && (
          <label>
            {t('start.client.name')}
            <input name="clientName" required pattern=".*\S.*" maxLength={100} autoComplete="off" />
          </label>
        )}
        {clients && clients.length > 0 && (
          <label>
            {words.kind('company')}
            <select name="client" required defaultValue={filter}>
              <Options of={clients} />
            </select>
          </label>
        )}
        {kind === 'inbox' && (
          <label>
            {words.label('channel')}
            <select name="transport">
              <Options of={INBOX_KINDS.map((it) => [it, words.label(it)])} />
            </select>
          </label>
        )}
        {!NUMBERED.has(kind) && kind !== 'contract' && (
          <label>
            {kind === 'agent' ? t('people.name') : words.label('name')}
            <input name="name" required pattern=".*\S.*" maxLength={100} autoComplete="off" />
          </label>
        )}
        {(NUMBERED.has(kind) || kind === 'company') && (
          <label>
            {t('setup.newNumber')}
            <input name="number" type="tel" required={kind === 'number'} pattern={E164} autoComplete="off" />
          </label>
        )}
        {kind === 'company' && <p className="small quiet">{t('setup.newClient')}</p>}
        {kind === 'blocklist_entry' && <p className="small quiet">{t('setup.newBlocked')}</p>}
      </Action>
    </Suspense>
  );
}
