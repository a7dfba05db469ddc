/** Where a caller goes: a queue, a flow, a number, a callback, voicemail, the end, or in a flow another step. */

import type { ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { partOf, textOf, type Fields } from '../changes/edits';
import { useWords } from '../changes/words';
import { PromptField } from '../prompts/PromptField';
import {
  CountField,
  Labelled,
  Options,
  optionsOf,
  SpanField,
  TextField,
  useChoices,
  useTargetQueues,
  WordField,
} from './Fields';
import { Part, useBound } from './scope';

const BLANK: Record<string, Fields> = {
  end: { end: '' },
  voicemail: { voicemail: {} },
  callback: { callback: {} },
  number: { number: { number: '' } },
};

interface Props {
  k: string;
  label?: string;
  callback?: boolean;
  /** The names of the steps of a flow. With them, the field sets `next` or `to` of the part around it. */
  steps?: string[];
  /** The text of the choice that leaves the key out. Without it, that means hanging up. */
  none?: string;
}

export function DestinationField({ k, label, callback, steps, none }: Props): ReactNode {
  const t = useText();
  const words = useWords();
  const [bound, around, next] = [useBound(k), useBound(), useBound('next')];
  const [queues, flows] = [optionsOf(useTargetQueues()), optionsOf(useChoices('flow'))];
  const to = partOf(bound.value);
  const kind = Object.keys(to)[0] ?? (none || next.value ? '' : 'end');
  const value = next.value ? `step ${textOf(next.value)}` : textOf(to.queue ?? to.flow) || kind;
  const choose = (choice: string) => {
    const step = choice.startsWith('step ') ? choice.slice(5) : undefined;
    const target =
      step || !choice ? undefined : (BLANK[choice] ?? { [choice.startsWith('que_') ? 'queue' : 'flow']: choice });
    if (steps) around.set({ ...partOf(around.value), next: step, to: target });
    else bound.set(target);
  };
  const ends = ['end', 'voicemail', 'number', ...(callback || kind === 'callback' ? ['callback'] : [])];
  const problems = [...(BLANK[kind] ? bound.own : bound.all), ...next.all];
  return (
    <>
      <Labelled k={k} label={label} bound={{ ...bound, all: problems, edited: bound.edited || next.edited }}>
        {(control) => (
          <select {...control} value={value} onChange={({ target }) => choose(target.value)}>
            {none && <option value="">{none}</option>}
            {steps && (
              <optgroup label={t('setup.flow.steps')}>
                <Options of={steps.map((it) => [`step ${it}`, it])} />
              </optgroup>
            )}
            <optgroup label={t('setup.nav.queues')}>
              <Options of={queues} />
            </optgroup>
            <optgroup label={t('setup.nav.flows')}>
              <Options of={flows} />
            </optgroup>
            <Options of={ends.map((it) => [it, words.option(`to_${it}`)])} />
          </select>
        )}
      </Labelled>
      <Part at={k}>
        {kind === 'end' && <PromptField k="end" keepEmpty />}
        {kind === 'voicemail' && (
          <Part at="voicemail">
            <PromptField k="prompt" />
            <SpanField k="max" label={t('setup.voicemail.max')} fallback={180} />
          </Part>
        )}
        {kind === 'number' && (
          <Part at="number">
            <TextField k="number" type="tel" placeholder="+49…" required />
            <SpanField k="ring" fallback={30} />
            <DestinationField k="otherwise" />
          </Part>
        )}
        {kind === 'callback' && (
          <Part at="callback">
            <PromptField k="prompt" />
            <WordField k="first" of="agent caller" />
            <CountField k="attempts" fallback={3} />
            <SpanField k="retry" unit="minutes" fallback={15} />
            <SpanField k="within" unit="hours" fallback={24} />
            <TextField k="hours" placeholder="00:00-24:00" />
          </Part>
        )}
      </Part>
    </>
  );
}
