import type { ReactNode } from 'react';

import { useClientFilter } from '../../../app/client';
import { useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { Failed, Refusal } from '../../../parts/Why';
import { useSetup, type Setup } from '../changes/context';
import { add, textOf, type Fields, type Kind } from '../changes/edits';
import { useWords } from '../changes/words';
import { Options, optionsOf } from '../fields/Fields';
import { BLANK_INBOXES, channelOf, INBOX_KINDS, type InboxKind } from '../forms/inboxKinds';
import { AUDIO_FILES, FilePicker, useNewPrompt } from '../prompts/PromptField';

const OF_CLIENT = new Set<Kind>(['queue', 'flow', 'number', 'script', 'contract', 'inbox', 'canned_reply']);
const NUMBERED = new Set<Kind>(['number', 'blocklist_entry']);
const E164 = '\\+[0-9][0-9 \\(\\)\\-]{6,24}';
const FIRST_EXTENSION = 1001;

const digitsOf = (number: string) => number.replace('(0)', '').replaceAll(/[^+\d]/g, '');

/** The values with which a new definition begins. */
function blank({ items, name: nameOf, newId }: Setup, kind: Kind, name: string, client: string): Fields {
  const first = (of: Kind) =>
    items(of).find((it) => it.companyId === client && it.change !== 'removed' && !it.value.channel)?.key;
  const id = newId(kind, client && name !== nameOf(client) ? `${client.slice(4)} ${name}` : name);
  switch (kind) {
    case 'company':
      return { id, name, service_level_threshold: '20s' };
    case 'queue':
      return { id, name, offer_timeout: '20s', wrap_up: '30s' };
    case 'flow':
      return { id, name, queue: first('queue') };
    case 'script':
    case 'canned_reply':
      return { id, title: name, text: '' };
    case 'calendar':
      return { id, name, time_zone: items('operator')[0]?.value.time_zone, open: ['mon-fri 09:00-18:00'] };
    case 'number':
      return { number: name, flow: first('flow') };
    case 'blocklist_entry':
      return { number: name, reason: '' };
    case 'contract':
      return { id, version: 1, prices: [{ name: '', measure: 'contact_time', price: '0.00 EUR per minute' }] };
    case 'agent': {
      const taken = new Set(items('agent').map((it) => it.value.sip_user));
      let extension = FIRST_EXTENSION;
      while (taken.has(String(extension))) extension++;
      return { id, name, sip_user: String(extension) };
    }
    default:
      return { id, name };
  }
}

/** The keys of a new inbox, and the queue to add if its client has none of the right channel. */
function inboxParts(setup: Setup, kind: InboxKind, name: string, client: string): [Fields, Fields | undefined] {
  const channel = channelOf(kind) ?? 'chat';
  const queues = setup.items('queue').filter((it) => it.companyId === client && it.change !== 'removed');
  const queue = queues.find((it) => it.value.channel === channel)?.key;
  const added = queue ? undefined : ({ ...blank(setup, 'queue', name, client), channel } as Fields);
  return [{ queue: queue ?? added?.id, [kind]: BLANK_INBOXES[kind] }, added];
}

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
  const upload = useNewPrompt(false, done);
  if (!setup.revision) return null;
  if (kind === 'prompt') {
    return (
      <>
        <FilePicker className="file" accept={AUDIO_FILES} pick={upload.mutate}>
          {t(upload.isPending ? 'setup.audio.uploading' : 'setup.audio.upload')}
        </FilePicker>
        <Failed of={upload} />
      </>
    );
  }
  const create = async (form: FormData) => {
    const text = (field: string) => String(form.get(field) ?? '').trim();
    const [owner, number] = [client ?? text('client'), digitsOf(text('number'))];
    if (number && setup.item(kind === 'company' ? 'number' : kind, number)) throw new Refusal(t('setup.numberTaken'));
    const name = NUMBERED.has(kind) ? number || 'withheld' : text('name') || setup.name(owner);
    const fields = blank(setup, kind, name, owner);
    if (kind === 'contract')
      fields.prices = [{ name: t('setup.contract.firstPrice'), measure: 'contact_time', price: '0.00 EUR per minute' }];
    const key = kind === 'contract' ? `${textOf(fields.id)}/1` : textOf(fields.id) || name;
    const [queue, flow] = [setup.newId('queue', name), setup.newId('flow', name)];
    const [inbox, inboxQueue] = kind === 'inbox' ? inboxParts(setup, text('transport') as InboxKind, name, owner) : [];
    setup.change((edits) => {
      if (inboxQueue) add(edits, { kind: 'queue', key: textOf(inboxQueue.id) }, inboxQueue, owner);
      add(edits, { kind, key }, { ...fields, ...inbox }, owner);
      if (kind !== 'company' || !number) return;
      add(edits, { kind: 'queue', key: queue }, { ...blank(setup, 'queue', t('setup.mainQueue'), ''), id: queue }, key);
      add(edits, { kind: 'flow', key: flow }, { id: flow, name: t('setup.mainFlow'), queue }, key);
      add(edits, { kind: 'number', key: number }, { number, flow }, key);
    });
    done(key);
  };
  return (
    <Action
      title={title ?? t('setup.new')}
      about={title ? undefined : words.kind(kind)}
      signed={false}
      shortcut={client ? undefined : 'N'}
      act={(_, form) => create(form)}
    >
      {OF_CLIENT.has(kind) && !client && (
        <label>
          {words.kind('company')}
          <select name="client" required defaultValue={filter}>
            <Options of={optionsOf(setup.items('company'))} />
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
          {words.label('name')}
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
  );
}
