import type { ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { Refusal } from '../../../parts/Why';
import { InviteButton } from '../access/InviteButton';
import { useSetup } from '../changes/context';
import { idOf, remove, set, textOf, textsOf, titleOf, type Fields, type Item } from '../changes/edits';
import { useWords } from '../changes/words';
import { Options, optionsOf } from '../fields/Fields';
import { capacitiesOf, CHANNELS, channelsPatch, freeExtensions } from './channels';

const NAMED_COUNT_MAX = 20;

const without = (skills: string[], id: string) => skills.filter((it) => it.split(' ')[0] !== id);

/** Edits or invites all selected agents. */
export default function BulkActions({ of }: { of: Item[] }): ReactNode {
  const t = useText();
  const { items, change, saved } = useSetup();
  const staying = of.filter((it) => it.change !== 'removed');
  const each = (patch: (skills: string[]) => Fields) =>
    change((edits) => staying.forEach((it) => set(edits, saved.get(idOf(it)), it, patch(textsOf(it.value.skills)))));
  const menu = (title: string, kind: 'team' | 'skill', patch: (id: string, skills: string[]) => Fields) => (
    <select aria-label={title} value="" onChange={({ target: { value } }) => each((skills) => patch(value, skills))}>
      <Options of={[['', title], ...optionsOf(items(kind))]} />
    </select>
  );
  return (
    <div className="acts selection">
      <b>{t('setup.agents.selected', { count: of.length })}</b>
      {menu(t('setup.agents.move'), 'team', (team) => ({ team }))}
      {menu(t('setup.agents.give'), 'skill', (id, skills) =>
        without(skills, id).length < skills.length ? {} : { skills: [...skills, id] },
      )}
      {menu(t('setup.agents.take'), 'skill', (id, skills) => {
        const rest = without(skills, id);
        return { skills: rest.length > 0 ? rest : undefined };
      })}
      <SetChannels of={staying} />
      <Invite of={staying} />
      <button type="button" onClick={() => change((edits) => of.forEach((it) => remove(edits, it)))}>
        {t('setup.remove')}
      </button>
    </div>
  );
}

function SetChannels({ of }: { of: Item[] }): ReactNode {
  const t = useText();
  const { option } = useWords();
  const { items, change, saved } = useSetup();
  const names = useNameList();
  const apply = async (fields: FormData) => {
    const chosen = CHANNELS.filter((it) => fields.get(it));
    const capacities = Object.fromEntries(chosen.map((it) => [it, Number(fields.get(it))]));
    const nextExtension = freeExtensions(items('agent'));
    const patches = of.map((it) => channelsPatch(it, capacities, nextExtension));
    const idle = of.filter((_, at) => !patches[at]);
    if (idle.length > 0) throw new Refusal(t('setup.agents.noChannel', { names: names(idle) }));
    change((edits) => of.forEach((it, at) => set(edits, saved.get(idOf(it)), it, patches[at] ?? {})));
  };
  return (
    <Action
      title={t('setup.agents.setChannels')}
      effect={t('setup.agents.setChannelsEffect')}
      act={(_, fields) => apply(fields)}
      signed={false}
    >
      {CHANNELS.map((channel) => (
        <label key={channel}>
          {option(channel)}
          <select name={channel}>
            <option value="">{t('setup.agent.unchanged')}</option>
            <Options of={capacitiesOf(channel).map((count) => [String(count), t('setup.agent.upTo', { count })])} />
          </select>
        </label>
      ))}
    </Action>
  );
}

function Invite({ of }: { of: Item[] }): ReactNode {
  const t = useText();
  const names = useNameList();
  const { items } = useSetup();
  const people = new Map(items('person').map((it) => [it.value.agent, it]));
  const loginOf = (agent: Item) => textOf(people.get(agent.key)?.saved?.login);
  const withoutLogin = of.filter((it) => !people.has(it.key));
  const pending = of.filter((it) => people.has(it.key) && !loginOf(it));
  return (
    <InviteButton title={t('invite.some')} logins={of.map(loginOf).filter(Boolean)} newOnly>
      {withoutLogin.length > 0 && <p className="missed">{t('invite.noLogin', { names: names(withoutLogin) })}</p>}
      {pending.length > 0 && <p className="missed">{t('invite.notApplied', { names: names(pending) })}</p>}
    </InviteButton>
  );
}

function useNameList(): (agents: Item[]) => string {
  const t = useText();
  return (agents) => {
    const [named, count] = [agents.slice(0, NAMED_COUNT_MAX).map(titleOf).join(', '), agents.length - NAMED_COUNT_MAX];
    return count > 0 ? `${named} ${t('setup.andMore', { count })}` : named;
  };
}
