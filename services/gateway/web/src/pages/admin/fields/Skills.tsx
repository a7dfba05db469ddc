/** The skills that agents have and that queues require. */

import type { ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { useSetup } from '../changes/context';
import { partsOf, textOf, textsOf, type Item } from '../changes/edits';
import { useWords } from '../changes/words';
import { Labelled, Options, optionsOf, type FieldProps, type Option } from './Fields';
import { Cross } from './Groups';
import { useBound } from './scope';
import { clauseTest, levelsOf } from './spans';

const LEVELS = Array.from({ length: 10 }, (_, at) => String(at + 1));

const levels = new WeakMap<Item, Map<string, number>>();
const members = new WeakMap<Item[], Map<string, Item[]>>();

/** Whether an agent can serve a queue at its first step. */
export function serves(queue: Item): (agent: Item) => boolean {
  const tests = textsOf(queue.value.required_skills).map(clauseTest);
  const channel = textOf(queue.value.channel) || 'voice';
  return (agent) => {
    const own = levels.get(agent) ?? levelsOf(textsOf(agent.value.skills));
    levels.set(agent, own);
    if (agent.change === 'removed' || !tests.every((test) => test(own))) return false;
    return agent.value.channels
      ? partsOf(agent.value.channels).some((it) => it.channel === channel)
      : channel === 'voice';
  };
}

/** The agents that can serve a queue. Remembered, because lists ask it of many queues. */
export function agentsOf(queue: Item, agents: Item[]): Item[] {
  const known = members.get(agents) ?? new Map<string, Item[]>();
  members.set(agents, known);
  const key = JSON.stringify([queue.value.required_skills, queue.value.channel]);
  const found = known.get(key) ?? agents.filter(serves(queue));
  known.set(key, found);
  return found;
}

/** An agent's skills with their levels, or with `required` the least levels that a queue asks for. */
export function SkillsField({
  required,
  keepEmpty,
  ...props
}: FieldProps & { required?: boolean; keepEmpty?: boolean }): ReactNode {
  const t = useText();
  const bound = useBound(props.k);
  const words = useWords();
  const { items, name } = useSetup();
  const entries = textsOf(bound.value);
  const store = (next: string[]) => bound.set(next.length > 0 || keepEmpty ? next : undefined);
  const choices = (id: string): Option[] =>
    required
      ? [
          [id, t('setup.skill.any')],
          ...LEVELS.slice(1).map((level): Option => [`${id} >= ${level}`, t('setup.skill.least', { level })]),
          [`not ${id}`, t('setup.skill.not')],
        ]
      : LEVELS.map((level) => [level === '10' ? id : `${id} ${level}`, t('setup.skill.level', { level })]);
  const ids = entries.map((it) => /skl_[a-z0-9-]+/.exec(it)?.[0] ?? '');
  return (
    <Labelled {...props} wide bound={bound}>
      {(control) => (
        <div className="chips">
          {entries.map((entry, index) => {
            const id = ids[index] ?? '';
            // A clause with `or` or a range comes from a document: it can be removed here, but not edited.
            const simple = choices(id).some(([it]) => it === entry);
            return (
              <span key={simple ? id : entry}>
                {simple ? name(id) : words.value(props.k, entry)}
                {simple && (
                  <select
                    aria-label={t('setup.skill.levelOf', { name: name(id) })}
                    value={entry}
                    onChange={({ target }) => store(entries.with(index, target.value))}
                  >
                    <Options of={choices(id)} />
                  </select>
                )}
                <Cross label={name(id)} onClick={() => store(entries.toSpliced(index, 1))} />
              </span>
            );
          })}
          <select {...control} value="" onChange={({ target }) => store([...entries, target.value])}>
            <option value="">{t('setup.skill.add')}</option>
            <Options of={optionsOf(items('skill')).filter(([it]) => !ids.includes(it))} />
          </select>
        </div>
      )}
    </Labelled>
  );
}
