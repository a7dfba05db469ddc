/** The fields of a flow itself, and of one of its steps. */

import type { ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { useSetup } from '../changes/context';
import { partsOf, textOf, type Fields } from '../changes/edits';
import { useWords } from '../changes/words';
import { DestinationField } from '../fields/Destination';
import {
  CountField,
  DraftInput,
  Labelled,
  ReferenceField,
  SelectField,
  SpanField,
  TextField,
  TickField,
  WordField,
} from '../fields/Fields';
import { OwnProblems, Rows, Section } from '../fields/Groups';
import { OriginsField } from '../fields/Origins';
import { Part, useBound, usePlace } from '../fields/scope';
import { PromptField } from '../prompts/PromptField';
import { actionOf, renamed, without } from './steps';

const KEYS = [...'1234567890*#'];

export function FlowFields(): ReactNode {
  const t = useText();
  const { key, value, saved } = usePlace().item;
  return (
    <>
      <h2>{t('setup.flow.incoming')}</h2>
      <div className="block pair">
        <TextField k="name" wide />
        <PromptField k="greeting_prompt" wide />
        <ReferenceField k="queue" to="queue" wide />
        <PromptField k="music" music wide />
        <ReferenceField k="survey" to="flow" none="–" wide />
      </div>
      <Section title={t('setup.nav.hours')}>
        <ReferenceField k="calendar" to="calendar" none={t('setup.always')} wide />
        {value.calendar && <PromptField k="closed_prompt" wide />}
        {value.calendar && <DestinationField k="closed_to" />}
      </Section>
      <Section title={t('setup.flow.button')}>
        <TickField k="call_button" on={{}} />
        {value.call_button && (
          <Part at="call_button">
            {saved?.call_button && (
              <p className="whole small">
                <a href={`/call/${key}`} target="_blank" rel="noreferrer">
                  {t('setup.flow.buttonPage')}
                </a>
                {': '}
                <code className="token">{`${location.origin}/call/${key}`}</code>
              </p>
            )}
            <OriginsField />
            <CountField k="calls_max" fallback={20} />
            <TickField k="external" on="yes" />
          </Part>
        )}
      </Section>
    </>
  );
}

interface Props {
  index: number;
  steps: Fields[];
  store: (steps: Fields[]) => void;
  removed: () => void;
}

export function StepFields({ index, steps, store, removed }: Props): ReactNode {
  const t = useText();
  const { option } = useWords();
  const flow = usePlace().item.value;
  const step = steps[index] ?? {};
  const action = actionOf(step);
  const names = steps.map((it) => textOf(it.name));
  const free = KEYS.find((key) => !partsOf(step.on).some((it) => it.is === key)) ?? '';
  const result = { menu: free, hours: 'closed', digits: 'nothing', rating: 'nothing' }[action as string] ?? '';
  const branches = !['say', 'language', 'priority'].includes(action);
  return (
    <Part at={['steps', index]}>
      <div className="spread">
        <h2>{option(`step_${action}`)}</h2>
        <button
          type="button"
          className="link small"
          onClick={() => {
            store(without(steps, index, flow));
            removed();
          }}
        >
          {t('setup.flow.remove')}
        </button>
      </div>
      <OwnProblems />
      <div className="block pair">
        {/* Another step's name would merge the ways to both. */}
        <StepName rename={(name) => name && !names.includes(name) && store(renamed(steps, index, name))} />
        <ActionFields action={action} />
      </div>
      {action === 'bot' && <BotParameters />}
      {branches && (
        <Rows
          k="on"
          title={action === 'menu' ? t('setup.flow.keys') : undefined}
          add={t(action === 'menu' ? 'setup.flow.addKey' : 'setup.flow.addBranch')}
          blank={{ is: result, to: { queue: flow.queue } }}
        >
          {() => (
            <>
              {action === 'menu' && (
                <SelectField k="is" label={t('setup.flow.keyLabel')} options={KEYS.map((it) => [it, it])} />
              )}
              {action === 'hours' && <WordField k="is" of="open closed" required />}
              {action !== 'menu' && action !== 'hours' && (
                <TextField k="is" label={action === 'bot' ? t('setup.flow.botAnswer') : undefined} required />
              )}
              <DestinationField k="to" steps={names} />
            </>
          )}
        </Rows>
      )}
      <div className="block pair">
        <DestinationField
          k="to"
          steps={names}
          label={t(action === 'menu' ? 'setup.flow.noValidKey' : branches ? 'setup.flow.otherwise' : 'setup.flow.then')}
        />
      </div>
    </Part>
  );
}

function StepName({ rename }: { rename: (name: string) => void }): ReactNode {
  const bound = useBound('name');
  return (
    <Labelled k="name" wide bound={bound}>
      {(control) => (
        <DraftInput {...control} value={textOf(bound.value)} change={(it) => rename(it.replaceAll(' ', '-'))} />
      )}
    </Labelled>
  );
}

function ActionFields({ action }: { action: string }): ReactNode {
  const t = useText();
  const priority = useBound('priority');
  switch (action) {
    case 'say':
      return <PromptField k="say" keepEmpty wide />;
    case 'hours':
      return <ReferenceField k="hours" to="calendar" label={t('setup.nav.hours')} wide />;
    case 'language':
      return <TextField k="language" required />;
    case 'priority':
      return (
        <Labelled k="priority" wide bound={priority}>
          {(control) => (
            <DraftInput
              {...control}
              value={textOf(priority.value)}
              change={(it) => priority.set(/^-?\d+$/.test(it) ? Number(it) : it)}
            />
          )}
        </Labelled>
      );
    case 'number':
      return <WordField k="number" of="caller dialled digits" required wide />;
    case 'lookup':
      return (
        <Part at="lookup">
          <TextField k="url" type="url" required wide />
          <SpanField k="wait" fallback={2} />
        </Part>
      );
    case 'bot':
      return <BotFields />;
    default:
      return (
        <Part at={action}>
          <PromptField k="prompt" wide />
          <SpanField k="wait" fallback={5} />
          <CountField k="tries" fallback={3} />
          {action === 'rating' && <WordField k="scale" of="csat nps" required />}
          {action === 'digits' && <CountField k="least" fallback={1} />}
          {action === 'digits' && <CountField k="most" label={t('setup.flow.mostDigits')} />}
          {action === 'digits' && <TickField k="secret" />}
        </Part>
      );
  }
}

function BotFields(): ReactNode {
  const t = useText();
  const { label } = useWords();
  const queue = useSetup().name(textOf(usePlace().item.value.queue));
  return (
    <Part at="bot">
      <div className="whole">
        <OwnProblems />
      </div>
      <TextField k="url" type="url" placeholder="wss://bots.example.net/orders" required wide />
      <SpanField k="silence" label={label('bot_silence')} fallback={10} />
      <SpanField k="limit" label={label('bot_limit')} unit="minutes" fallback={5} />
      <p className="whole small quiet">{t('setup.flow.botNote', { queue })}</p>
      <TextField k="close_answer" placeholder={t('setup.flow.botCloseFails')} wide />
    </Part>
  );
}

function BotParameters(): ReactNode {
  const t = useText();
  return (
    <Part at="bot">
      <Rows
        k="parameters"
        note={t('setup.flow.noSecrets')}
        add={t('setup.flow.addParameter')}
        blank={{ name: '', value: '' }}
        countMax={20}
      >
        {() => (
          <>
            <TextField k="name" required />
            <TextField k="value" required />
          </>
        )}
      </Rows>
    </Part>
  );
}
