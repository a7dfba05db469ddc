/** An agent's channels, and the extension that calls need. */

import { partsOf, textOf, textsOf, type Fields, type Item } from '../changes/edits';

export const CHANNELS = ['voice', 'chat', 'email', 'task'];
const CAPACITY_MAX = 25;
const FIRST_EXTENSION = 1001;

/** The capacities that a channel can have, from 0 for none. */
export const capacitiesOf = (channel: string): number[] =>
  Array.from({ length: channel === 'voice' ? 2 : CAPACITY_MAX + 1 }, (_, count) => count);

/** An agent without channels takes calls. */
export function rulesOf(agent: Fields): Fields[] {
  const rules = partsOf(agent.channels);
  return rules.length > 0 ? rules : [{ channel: 'voice' }];
}

export const hasVoice = (agent: Fields): boolean => rulesOf(agent).some((it) => it.channel === 'voice');

/** As `voice, chat 3`, which the import reads. */
export const channelsText = (agent: Fields, word = (channel: string) => channel): string =>
  rulesOf(agent)
    .map((it) => word(textOf(it.channel)) + (Number(it.capacity) > 1 ? ` ${textOf(it.capacity)}` : ''))
    .join(', ');

/** Returns a function that gives another free extension at each call. */
export function freeExtensions(agents: Item[]): () => string {
  const taken = new Set(agents.flatMap((it) => [textOf(it.value.sip_user), textOf(it.saved?.sip_user)]));
  let extension = FIRST_EXTENSION;
  return () => {
    while (taken.has(String(extension))) extension++;
    return String(extension++);
  };
}

/** The patch that sets the capacities of some channels; undefined if the agent would have none left. */
export function channelsPatch(
  { value, saved }: Item,
  capacities: Record<string, number>,
  nextExtension: () => string,
): Fields | undefined {
  const old = new Map(rulesOf(value).map((it) => [it.channel, it]));
  const served = CHANNELS.filter((it) => capacities[it] ?? old.has(it));
  if (served.length === 0) return undefined;
  const rules = served.map((channel): Fields => {
    const capacity = capacities[channel] ?? Number(old.get(channel)?.capacity);
    const by = textsOf(old.get(channel)?.interrupted_by).filter((it) => served.includes(it));
    const rule: Fields = { channel };
    if (capacity > 1) rule.capacity = capacity;
    if (by.length > 0) rule.interrupted_by = by;
    return rule;
  });
  if (served.includes('voice'))
    return {
      channels: rules.length > 1 ? rules : undefined,
      sip_user: value.sip_user || saved?.sip_user || nextExtension(),
    };
  // An applied SIP account stays: a desk phone may be set up with it, and its password cannot be read back.
  if (saved?.sip_user && value.sip_user) return { channels: rules };
  return { channels: rules, sip_user: undefined, sip_password: undefined };
}
