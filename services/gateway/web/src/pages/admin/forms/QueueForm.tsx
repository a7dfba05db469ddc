import { Link } from '@tanstack/react-router';
import { Fragment, type ReactNode } from 'react';

import { phone } from '../../../format/names';
import { useText } from '../../../i18n/text';
import { useSetup } from '../changes/context';
import { partOf, textOf, titleOf } from '../changes/edits';
import { useWords } from '../changes/words';
import { DestinationField } from '../fields/Destination';
import {
  CountField,
  Labelled,
  Options,
  PercentField,
  SpanField,
  TextField,
  TickField,
  useChoices,
  WordField,
} from '../fields/Fields';
import { More, Rows, Section } from '../fields/Groups';
import { Part, useBound, usePlace } from '../fields/scope';
import { agentsOf, SkillsField } from '../fields/Skills';
import { PromptField } from '../prompts/PromptField';
import { ClientCentreFields } from './SharingFields';

const CAUSES = ['waited_too_long', 'queue_full', 'nobody_ready', 'nobody_signed_in', 'nobody_can'];

export function QueueForm(): ReactNode {
  const t = useText();
  const { item } = usePlace();
  const count = agentsOf(item, useSetup().items('agent')).length;
  const qualified = (
    <Link to="/setup/agents" search={{ queue: item.key }}>
      {t('setup.queue.qualify', { count })}
    </Link>
  );
  return (
    <>
      <Section title={t('setup.queue.entry')}>
        <TextField k="name" required />
        <WordField k="channel" of="voice chat email task" />
        {!item.value.channel && <Entries />}
      </Section>
      <Section title={t('setup.queue.who')}>
        <SkillsField k="required_skills" required hint={qualified} />
        <WordField
          k="strategy"
          of="longest_idle fewest_contacts least_talk_time round_robin random linear most_skilled fewest_skills"
        />
        <SpanField k="offer_timeout" />
        <TextField k="screen_pop" type="url" placeholder="https://crm.example.net/find?phone={caller}" wide />
      </Section>
      <Section title={t('setup.queue.after')}>
        <SpanField k="wrap_up" fallback={0} />
        <WordField k="wrap_up_mode" of="timed timed_forced mandatory on_request none" />
        <WordField k="recording" of="never on_request always" />
        <TickField k="wrap_up_code" on="required" />
      </Section>
      <Section title={t('setup.queue.waiting')}>
        <SpanField k="wait_max" hint={t('setup.noLimit')} />
        <CountField k="waiting_count_max" hint={t('setup.noLimit')} />
      </Section>
      <Rows k="announcements" add={t('setup.queue.addAnnouncement')} blank={{ after: '30s', prompt: '' }}>
        {() => (
          <>
            <PromptField k="prompt" wide />
            <SpanField k="after" />
            <SpanField k="every" />
          </>
        )}
      </Rows>
      <Rows k="steps" title={t('setup.queue.steps')} add={t('setup.flow.add')} blank={{ after: '1m' }}>
        {() => (
          <>
            <SpanField k="after" />
            <CountField k="priority" />
            <DestinationField k="to" none={t('setup.queue.stays')} />
            <SkillsField k="required_skills" required keepEmpty label={t('setup.queue.laterSkills')} />
          </>
        )}
      </Rows>
      <Rows k="exits" add={t('setup.queue.addExit')} blank={{ when: 'nobody_signed_in' }}>
        {(exit) => (
          <>
            <Cause />
            {textOf(exit.when).startsWith('nobody') && <SpanField k="after" fallback={0} />}
            <DestinationField k="to" callback={exit.key !== undefined} />
          </>
        )}
      </Rows>
      {!item.value.channel && <ClientCentreFields />}
      <More title={t('setup.alerts')} keys="alerts service_level_threshold">
        <SpanField k="service_level_threshold" hint={t('setup.queue.asClient')} />
        <AlertFields />
      </More>
      <More keys="priority tier head_start miss_count_max miss_return reoffer_after wrap_up_extension_max prefer ring ageing last_agent">
        <CountField k="priority" fallback={0} />
        <CountField k="tier" fallback={0} />
        <SpanField k="head_start" fallback={0} />
        <SpanField k="wrap_up_extension_max" fallback={0} />
        <CountField k="miss_count_max" />
        <SpanField k="miss_return" />
        <SpanField k="reoffer_after" fallback={30} />
        <WordField k="idle_since" of="available last_contact sign_in last_inbound" />
        <SkillsField k="prefer" required />
        <Part at="ring">
          <CountField k="at_once" fallback={1} />
          <CountField k="most" label={t('setup.queue.ringMost')} />
          <SpanField k="one_more_every" />
        </Part>
        <TickField k="pullable" />
        <Part at="last_agent">
          <SpanField k="within" unit="days" label={t('setup.queue.lastWithin')} />
          <SpanField k="for" />
        </Part>
        <Part at="ageing">
          <SpanField k="every" label={t('setup.queue.ageing')} />
          <CountField k="most" label={t('setup.queue.ageingMost')} />
        </Part>
      </More>
    </>
  );
}

/** The thresholds that the operator and each queue have. */
export function AlertFields(): ReactNode {
  const t = useText();
  return (
    <Part at="alerts">
      <SpanField k="wait" label={t('setup.alerts.wait')} />
      <PercentField k="service_level" />
      <PercentField k="margin" />
      <CountField k="contacts_min" />
    </Part>
  );
}

/** The flows and numbers that lead to the queue. */
function Entries(): ReactNode {
  const t = useText();
  const { item } = usePlace();
  const numbers = useChoices('number');
  const flows = useChoices('flow').filter((it) => JSON.stringify(it.value).includes(`"queue":"${item.key}"`));
  return (
    <p className="whole small quiet">
      {flows.length === 0 && t('setup.queue.noFlow')}
      {flows.map((flow) => (
        <Fragment key={flow.key}>
          {numbers.filter((it) => it.value.flow === flow.key).map((it) => `${phone(it.key)} → `)}
          <Link to="/setup/flows" search={{ id: flow.key }}>
            {titleOf(flow)}
          </Link>
          <br />
        </Fragment>
      ))}
    </p>
  );
}

/** An exit has either `when` or `key`. */
function Cause(): ReactNode {
  const t = useText();
  const { option } = useWords();
  const [exit, when] = [useBound(), useBound('when')];
  const { when: cause, key, to } = partOf(exit.value);
  return (
    <Labelled k="when" bound={when}>
      {(control) => (
        <select
          {...control}
          value={textOf(cause ?? key)}
          onChange={({ target }) => exit.set({ [target.value.length > 1 ? 'when' : 'key']: target.value, to })}
        >
          <Options of={CAUSES.map((it) => [it, option(it)])} />
          <Options of={[...'1234567890*#'].map((it) => [it, t('setup.queue.pressed', { key: it })])} />
        </select>
      )}
    </Labelled>
  );
}
