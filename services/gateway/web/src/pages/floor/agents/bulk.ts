import { passing } from '../../../api/problem';
import type { Outcome } from './OutcomeNotice';

/** Leaves some of the browser's six connections to the page's streams. */
const CONCURRENT_COUNT_MAX = 3;
/** After so many requests in a row without an answer, the rest fail unsent: each would wait for its deadline. */
const UNANSWERED_COUNT_MAX = 9;

/** Makes a request for each agent, and collects the failures. */
export async function forEachAgent<Step extends { agentId: string }>(
  steps: Step[],
  request: (step: Step) => Promise<unknown>,
): Promise<{ changed: Step[]; failed: Outcome['failed'] }> {
  const changed: Step[] = [];
  const failed: Outcome['failed'] = [];
  const queue = steps.values();
  let unansweredCount = 0;
  const work = async () => {
    for (const step of queue) {
      try {
        if (unansweredCount >= UNANSWERED_COUNT_MAX) throw failed.at(-1)?.error;
        await request(step);
        changed.push(step);
        unansweredCount = 0;
      } catch (error) {
        failed.push({ agentId: step.agentId, error });
        unansweredCount = passing(error) ? unansweredCount + 1 : 0;
      }
    }
  };
  await Promise.all(Array.from({ length: CONCURRENT_COUNT_MAX }, work));
  return { changed, failed };
}
