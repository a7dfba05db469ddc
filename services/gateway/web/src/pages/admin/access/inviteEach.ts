import { Problem } from '../../../api/problem';

/** The gateway's `Retry-After` at its rate limit. */
const RATE_LIMIT_WAIT_MS = 1000;
/** Refusals that concern one person. Any other failure would repeat for the next. */
const PERSONAL_REASONS = new Set(['NO_MAIL_ADDRESS', 'MAIL_REFUSED', 'PERSON_UNKNOWN']);
/** A mail server defers one recipient with the same codes as all mail, so only failures in a row count as its outage. */
const MAIL_FAILURE_COUNT_MAX = 3;

/**
 * Invites one person after another, and reports each outcome. Rejects at a failure that is not personal.
 * After `stop`, the request under way still finishes, so that its outcome is known.
 */
export async function inviteEach(
  logins: string[],
  invite: (login: string) => Promise<unknown>,
  report: (login: string, error?: unknown) => void,
  stop: AbortSignal,
): Promise<void> {
  let failureCount = 0;
  const attempt = async (login: string): Promise<void> => {
    if (stop.aborted) return;
    try {
      await invite(login);
      failureCount = 0;
      report(login);
    } catch (error) {
      if (error instanceof Problem && error.status === 429) {
        await new Promise((resolve) => setTimeout(resolve, RATE_LIMIT_WAIT_MS));
        return attempt(login);
      }
      report(login, error);
      const reason = error instanceof Problem ? error.reason : '';
      if (reason === 'MAIL_FAILED' && ++failureCount < MAIL_FAILURE_COUNT_MAX) return;
      if (!PERSONAL_REASONS.has(reason)) throw error;
    }
  };
  // oxlint-disable-next-line no-await-in-loop -- mail servers limit parallel connections
  for (const login of logins) await attempt(login);
}
