/** Which agents are heard in each recording of a call. */

import type { Fact } from '../../../api/queries';

/** A recording and a conversation begin at slightly different times, so a shorter overlap means nothing. */
const OVERLAP_MS_MIN = 1000;

export interface Speaker {
  agentId: string;
  /** Where the agent's part begins in the recording. */
  fromMs: number;
}

type StoryFact = Pick<Fact, 'name' | 'occurredAtMs' | 'agentId' | 'otherAgentId'>;

/** The agents of each recording, in the order in which they had the customer. */
export function speakersOf(facts: StoryFact[]): Speaker[][] {
  const named = (...names: string[]) => facts.filter((it) => names.includes(it.name));
  const parts = named('ContactConnected', 'ContactTransferred').map((it) => ({
    agentId: it.name === 'ContactConnected' ? it.agentId : it.otherAgentId,
    atMs: Number(it.occurredAtMs),
  }));
  const starts = named('RecordingStarted').map((it) => Number(it.occurredAtMs));
  return starts.map((startMs, recording) =>
    parts
      .filter(({ agentId, atMs }, index) => {
        const endMs = Math.min(parts[index + 1]?.atMs ?? Infinity, starts[recording + 1] ?? Infinity);
        return agentId !== '' && endMs - Math.max(atMs, startMs) >= OVERLAP_MS_MIN;
      })
      .map(({ agentId, atMs }) => ({ agentId, fromMs: Math.max(0, atMs - startMs) })),
  );
}

/** Whether a voice bot is heard in the recording with this index: its conversation ends before the next recording starts. */
export function isOfBot(facts: StoryFact[], recording: number): boolean {
  const bounds = facts.filter((it) => it.name === 'RecordingStarted' || it.name === 'BotEnded');
  const start = bounds.filter((it) => it.name === 'RecordingStarted')[recording];
  return start !== undefined && bounds[bounds.indexOf(start) + 1]?.name === 'BotEnded';
}
