import { Link } from '@tanstack/react-router';
import { useState, type ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { useSetup } from '../changes/context';
import { add, idOf, partOf, partsOf, textOf, titleOf, type Item } from '../changes/edits';
import { useWords } from '../changes/words';
import {
  DraftInput,
  Labelled,
  Options,
  Problems,
  ReferenceField,
  SelectField,
  SpanField,
  TextField,
  type Option,
} from '../fields/Fields';
import { More, Section } from '../fields/Groups';
import { Form, useBound, usePlace } from '../fields/scope';
import { serves, SkillsField } from '../fields/Skills';
import { useWorkRuleOptions } from '../fields/workRules';
import { Editable, ItemActions, Kept, Tag } from '../lists/ItemParts';
import { capacitiesOf, CHANNELS, channelsPatch, freeExtensions, hasVoice, rulesOf } from './channels';
import { PhonePassword } from './PhonePassword';
import { SiteField } from './SiteFields';

const NAMED_COUNT_MAX = 8;

export function AgentForm({ of, close }: { of: Item; close: () => void }): ReactNode {
  const t = useText();
  const { items, name } = useSetup();
  const queues = items('queue').filter((it) => it.change !== 'removed' && serves(it)(of));
  const rules = partsOf(items('operator')[0]?.value.pay).map((it): Option => [textOf(it.name), textOf(it.name)]);
  const workRules = useWorkRuleOptions()(partOf(items('operator')[0]?.value.rosters).work_rules);
  return (
    <section className="pane column side-form" aria-label={titleOf(of)}>
      <div className="spread">
        <h2>
          {titleOf(of)} <Tag of={of} />
        </h2>
        <button type="button" className="bare cross" data-key="Escape" aria-label={t('setup.close')} onClick={close}>
          ×
        </button>
      </div>
      <ItemActions of={of} />
      <Form item={of}>
        <Editable of={of}>
          <div className="block pair">
            <TextField k="name" label={t('people.name')} required />
            <TextField k="public_name" />
            <TextField k="staff_number" />
            <SignIn />
            <ReferenceField k="team" to="team" none="–" />
            <SiteField />
            <PhoneFields />
          </div>
          <div className="block pair">
            <SkillsField k="skills" />
          </div>
          <Channels />
          <section className="block">
            <h3>{t('setup.agent.gets')}</h3>
            {queues.slice(0, NAMED_COUNT_MAX).map((it) => (
              <p key={it.key} className="finding good">
                {name(it.companyId)} · {titleOf(it)}
              </p>
            ))}
            {queues.length > NAMED_COUNT_MAX && (
              <p className="small quiet">{t('setup.andMore', { count: queues.length - NAMED_COUNT_MAX })}</p>
            )}
            {queues.length === 0 && <p className="finding odd">{t('setup.agent.nothing')}</p>}
          </section>
          <More keys="team_company pay weekly_hours work_rules">
            <ReferenceField k="team_company" to="company" none="–" />
            {rules.length > 0 && <SelectField k="pay" options={[['', '–'], ...rules]} />}
            <SpanField k="weekly_hours" unit="hours" hint={t('roster.weeklyHint')} />
            {workRules.length > 1 && <SelectField k="work_rules" options={[['', '–'], ...workRules]} />}
          </More>
        </Editable>
      </Form>
      <Kept />
    </section>
  );
}

/** The SIP account. An agent without calls needs none, and may give up an existing one. */
function PhoneFields(): ReactNode {
  const t = useText();
  const { value, saved } = usePlace().item;
  const calls = hasVoice(value);
  if (!calls && !value.sip_user && !saved?.sip_user && !value.sip_password) return null;
  return (
    <>
      <TextField k="sip_user" required={calls} />
      {(calls || value.sip_password) && (
        <PhonePassword placeholder={saved?.sip_user ? t('setup.agent.unchanged') : ''} />
      )}
      <p className="whole small quiet">{t(calls ? 'setup.agent.phone' : 'setup.agent.noPhone')}</p>
    </>
  );
}

/** The e-mail address with which the agent signs in. Typing one adds a person to the change set. */
function SignIn(): ReactNode {
  const t = useText();
  const { item } = usePlace();
  const { items, change, problems } = useSetup();
  const person = items('person').find((it) => it.value.agent === item.key);
  const login = textOf(person?.value.login);
  const known = person !== undefined && person.change !== 'added';
  // The login changes as it is typed, so the edit is named after the agent.
  const subject = { kind: 'person', key: person?.key ?? item.key } as const;
  const all = problems(subject).map((it) => it.reason);
  const type = (text: string) =>
    change((edits) =>
      text
        ? add(edits, subject, { login: text, name: item.value.name, role: 'agent', agent: item.key })
        : edits.delete(idOf(subject)),
    );
  const link = known && (
    <Link to="/setup/access" search={{ person: login }}>
      {t('setup.agent.link')}
    </Link>
  );
  return (
    <Labelled
      k="login"
      wide
      action={link}
      bound={{ value: login, saved: undefined, edited: false, set: () => {}, own: all, all }}
    >
      {(control) => <DraftInput {...control} type="email" readOnly={known} value={login} change={type} />}
    </Labelled>
  );
}

/** How many contacts of each channel the agent takes at once. */
function Channels(): ReactNode {
  const t = useText();
  const { option } = useWords();
  const bound = useBound('channels');
  const { item } = usePlace();
  const { items, update } = useSetup();
  const [rules, calls] = [rulesOf(item.value), hasVoice(item.value)];
  const [refused, setRefused] = useState(false);
  const choose = (channel: string, count: number) => {
    const patch = channelsPatch(item, { [channel]: count }, freeExtensions(items('agent')));
    setRefused(!patch);
    if (patch) update(item, patch);
  };
  const interrupt = (on: boolean) =>
    bound.set(
      rules.map((it) =>
        it.channel === 'voice' ? it : Object.assign({}, it, { interrupted_by: on ? ['voice'] : undefined }),
      ),
    );
  return (
    <Section title={t('setup.agent.atOnce')}>
      {CHANNELS.map((channel) => {
        const rule = rules.find((it) => it.channel === channel);
        const counts = capacitiesOf(channel).map((count): Option => [String(count), t('setup.agent.upTo', { count })]);
        return (
          <label key={channel} className="entry">
            <span className="caption small quiet">{option(channel)}</span>
            <select
              value={rule ? textOf(rule.capacity ?? 1) : '0'}
              onChange={({ target }) => choose(channel, Number(target.value))}
            >
              <Options of={counts} />
            </select>
          </label>
        );
      })}
      {rules.length > 1 && (calls || rules.some((it) => it.interrupted_by)) && (
        <label className="tick whole">
          <input
            type="checkbox"
            checked={rules.some((it) => it.interrupted_by)}
            onChange={({ target }) => interrupt(target.checked)}
          />
          {t('setup.agent.interrupt')}
        </label>
      )}
      {refused && (
        <p role="alert" className="whole small missed">
          {t('setup.agent.lastChannel')}
        </p>
      )}
      <Problems of={bound.all} />
    </Section>
  );
}
