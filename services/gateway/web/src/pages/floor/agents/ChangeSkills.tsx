import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useSearch } from '@tanstack/react-router';
import { useState, type ReactNode } from 'react';

import { changeSkills, rosterQuery, type Skill } from '../../../api/floor';
import { useNamed, useNames } from '../../../api/names';
import { Problem } from '../../../api/problem';
import { useMay } from '../../../app/session';
import { compareNames } from '../../../format/text';
import { useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import type { Outcome } from './OutcomeNotice';
import type { AgentRow } from './rows';
import { changesOf, withSkills, type SkillChange } from './skillChanges';

const LEVEL_MAX = 10;

interface Props {
  rows: AgentRow[];
  done: (outcome: Outcome) => void;
}

/** Returns a function that gives the agents other skills. A single agent's refusal stays in the dialog. */
function useSkillChange({ rows, done }: Props): (author: string, next: (own: Skill[]) => Skill[]) => Promise<void> {
  const queries = useQueryClient();
  const send = async (changes: SkillChange[], author: string): Promise<Outcome> => {
    const failed: Outcome['failed'] = [];
    for (const change of changes) {
      await changeSkills({ ...change, author }).then(
        ({ refusals }) =>
          failed.push(...refusals.map((it) => ({ agentId: it.agentId, error: new Problem(400, '', it.reason) }))),
        (error: unknown) => failed.push(...change.agentIds.map((agentId) => ({ agentId, error }))),
      );
    }
    await queries.invalidateQueries(rosterQuery);
    return { changedCount: changes.flatMap((it) => it.agentIds).length - failed.length, failed };
  };
  return async (author, next) => {
    const outcome = await send(
      changesOf(rows, (it) => next(it.skills)),
      author,
    );
    if (rows.length === 1 && outcome.failed[0]) throw outcome.failed[0].error;
    const refused = new Set(outcome.failed.map((it) => it.agentId));
    const before = new Map(rows.map((it) => [it.id, it.skills]));
    const changed = rows.filter((it) => !refused.has(it.id)).map(({ id, skills }) => ({ id, skills: next(skills) }));
    const back = changesOf(changed, (it) => before.get(it.id) ?? []);
    done({ ...outcome, undo: { count: outcome.changedCount, run: () => send(back, author) } });
  };
}

function useAbout(rows: AgentRow[]): string {
  const t = useText();
  return rows.length === 1 ? (rows[0]?.name ?? '') : t('agents.shown', { count: rows.length });
}

const withChosenSkill = (fields: FormData) => (own: Skill[]) => {
  const skillId = String(fields.get('skill'));
  if (!fields.has('level')) return own.filter((it) => it.skillId !== skillId);
  return withSkills(own, [{ skillId, level: Number(fields.get('level')) }], false);
};

/** Adds a skill at a level, or removes it. */
export function ChangeSkills(props: Props): ReactNode {
  const t = useText();
  const [change, about] = [useSkillChange(props), useAbout(props.rows)];
  if (!useMay('skills')) return null;
  return (
    <Action
      title={t('skills.change')}
      about={about}
      effect={t('skills.effect')}
      reasoned={false}
      act={({ author }, fields) => change(author, withChosenSkill(fields))}
    >
      <SkillFields rows={props.rows} />
    </Action>
  );
}

function SkillFields({ rows }: Pick<Props, 'rows'>): ReactNode {
  const t = useText();
  const [removing, setRemoving] = useState(false);
  const held = new Set(rows.flatMap((row) => row.skills.map((it) => it.skillId)));
  const skills = useNamed('', 'skl').filter((it) => (removing ? held.has(it.id) : !it.removed));
  return (
    <>
      <fieldset aria-label={t('skills.change')}>
        {[false, true].map((it) => (
          <label key={String(it)} className="choice">
            <input type="radio" name="removing" checked={removing === it} onChange={() => setRemoving(it)} />
            {t(it ? 'skills.remove' : 'skills.add')}
          </label>
        ))}
      </fieldset>
      <label>
        {t('skills.skill')}
        <select name="skill" required>
          {skills.map((it) => (
            <option key={it.id} value={it.id}>
              {it.name}
            </option>
          ))}
        </select>
      </label>
      {!removing && (
        <label>
          {t('skills.level')}
          <input name="level" type="number" min={1} max={LEVEL_MAX} defaultValue={LEVEL_MAX} required />
        </label>
      )}
    </>
  );
}

/** Gives the agents the skills that a queue requires. */
export function AddToQueue(props: Props): ReactNode {
  const t = useText();
  const [change, about] = [useSkillChange(props), useAbout(props.rows)];
  const queues = useQuery(rosterQuery).data?.queues;
  if (!useMay('skills')) return null;
  const next = (fields: FormData) => (own: Skill[]) =>
    withSkills(own, queues?.find((it) => it.queueId === fields.get('queue'))?.skills ?? [], true);
  return (
    <Action
      title={t('skills.addToQueue')}
      about={about}
      effect={t('skills.queueEffect')}
      reasoned={false}
      act={({ author }, fields) => change(author, next(fields))}
    >
      <QueueField />
    </Action>
  );
}

function QueueField(): ReactNode {
  const t = useText();
  const name = useNames();
  const { add } = useSearch({ from: '/operator/floor' });
  const queues = (useQuery(rosterQuery).data?.queues ?? [])
    .filter((it) => it.skills.length > 0)
    .map((it) => ({ id: it.queueId, title: `${name(it.companyId)} · ${name(it.queueId)}` }))
    .toSorted((one, other) => compareNames(one.title, other.title));
  return (
    <label>
      {t('column.queue')}
      <select name="queue" required defaultValue={add}>
        {queues.map((it) => (
          <option key={it.id} value={it.id}>
            {it.title}
          </option>
        ))}
      </select>
    </label>
  );
}
