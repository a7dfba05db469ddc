import { useState, type ReactNode } from 'react';

import { forceAgent, type Presence, type Why as Signature } from '../../../api/desk/commands';
import { useNames } from '../../../api/names';
import type { Agent } from '../../../api/operator';
import { useSession } from '../../../app/session';
import { useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { busyElsewhere } from '../../staff/activity';
import { BreakFields, breakIn } from '../../staff/BreakFields';
import { forEachAgent } from './bulk';
import type { Outcome } from './OutcomeNotice';

const PRESENCES = {
  PRESENCE_WANTED_READY: 'agent.available',
  PRESENCE_WANTED_NOT_READY: 'agent.break',
  PRESENCE_WANTED_SIGNED_OUT: 'agent.out',
} as const;

type Command = Parameters<typeof forceAgent>[1];
type Step = { agentId: string; command: Command; undo?: Command | undefined };

async function run(steps: Step[]): Promise<Outcome> {
  const { changed, failed } = await forEachAgent(steps, (it) => forceAgent(it.agentId, it.command));
  const back = changed.flatMap(({ agentId, undo }) => (undo ? [{ agentId, command: undo }] : []));
  return { changedCount: changed.length, failed, undo: { count: back.length, run: () => run(back) } };
}

/** The command that brings an agent back to its present presence, if there is one. */
function restoring(agent: Agent, why: Signature): Command | undefined {
  const onBreak = agent.activity === 'AGENT_ACTIVITY_NOT_READY';
  if (!onBreak && !agent.next) return { ...why, presence: 'PRESENCE_WANTED_READY' };
  const notReadyReason = onBreak
    ? agent.reason
    : agent.next?.presence === 'PRESENCE_WANTED_NOT_READY' && agent.next.reason;
  if (!notReadyReason) return undefined;
  const leftMs = Number(agent.untilMs) > 0 ? Math.max(1, Number(agent.untilMs) - Date.now()) : 0;
  const durationMs = onBreak ? String(leftMs) : agent.next?.durationMs;
  return { ...why, presence: 'PRESENCE_WANTED_NOT_READY', notReadyReason, durationMs };
}

/** Forces the state of one agent or of several. A single agent's refusal stays in the dialog. */
export function SetState({ agents, done }: { agents: Agent[]; done?: (outcome: Outcome) => void }): ReactNode {
  const t = useText();
  const name = useNames();
  const [presence, setPresence] = useState<Presence>('PRESENCE_WANTED_NOT_READY');
  const [only, second] = agents;
  const effect = useSession().limited ? 'force.effectLimited' : 'force.effect';
  const act = async (why: Signature, fields: FormData) => {
    const command = { ...why, presence, ...(presence === 'PRESENCE_WANTED_NOT_READY' && breakIn(fields)) };
    const undo = (agent: Agent) => (presence === 'PRESENCE_WANTED_SIGNED_OUT' ? undefined : restoring(agent, why));
    const outcome = await run(agents.map((agent) => ({ agentId: agent.agentId, command, undo: undo(agent) })));
    if (!second && outcome.failed[0]) throw outcome.failed[0].error;
    done?.(outcome);
  };
  return (
    <Action
      title={t('force.title')}
      about={only && !second ? name(only.agentId) : t('agents.shown', { count: agents.length })}
      effect={t(only && !second && busyElsewhere(only) ? 'refusal.elsewhere' : effect)}
      act={act}
    >
      <fieldset>
        <legend>{t('agents.state')}</legend>
        {Object.entries(PRESENCES).map(([value, word]) => (
          <label key={value} className="choice">
            <input
              type="radio"
              name="presence"
              checked={presence === value}
              onChange={() => setPresence(value as Presence)}
            />
            {t(word)}
          </label>
        ))}
      </fieldset>
      {presence === 'PRESENCE_WANTED_NOT_READY' && <BreakFields />}
    </Action>
  );
}
