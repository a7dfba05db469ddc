import type { Fact } from '../../api/queries';

const DAY_MS = 86_400_000;
/** A time of day in UTC that is not part of an instant. */
const CLOCK = /(?<= )([01]\d|2[0-3])(:[0-5]\d){2}\.\d{3}/g;
const SHORTENED_ID = /\b([a-z]{3}_)…([\w-]{4})/g;

/** A fact's line with its times of day as `format` gives them, and with whole ids, which `ServerText` can name. */
export function factText(
  { text, occurredAtMs, agentId, otherAgentId, queueId }: Fact,
  format: (ms: number) => string,
): string {
  // The line names no day, so the zone's offset is taken near the fact.
  const localTime = (clock: string) => {
    const ofDay = Date.parse(`1970-01-01T${clock}Z`);
    return format(Math.round((Number(occurredAtMs) - ofDay) / DAY_MS) * DAY_MS + ofDay);
  };
  const wholeId = (shortened: string, prefix: string, end: string) => {
    const [only, other] = [agentId, otherAgentId, queueId].filter((it) => it.startsWith(prefix) && it.endsWith(end));
    return only && !other ? only : shortened;
  };
  return text.replaceAll(CLOCK, localTime).replaceAll(SHORTENED_ID, wholeId);
}
