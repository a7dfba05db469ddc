/** Who reads. The routes of sessions are no part of the annotated interface, so its document lacks them. */

import { queryOptions } from '@tanstack/react-query';

import { compareNames } from '../format/text';
import { session, takenFromAddress, type Signed } from '../session/key';
import { fetchSigned, setGatewayDeadline } from './client';
import { Problem } from './problem';

export type Role = 'administrator' | 'supervisor' | 'evaluator' | 'agent' | 'manager' | 'reader';

export interface Session {
  scope: 'operator' | 'company';
  companies: { companyId: string; companyName: string }[];
  /** The rest is absent where the gateway knows keys alone. */
  role?: Role;
  name?: string;
  /** Empty when the person has none of its own. */
  language?: string;
  operatorName?: string;
  /** The operator's. */
  timeZone?: string;
  /** Empty for a person without an agent. */
  agentId?: string;
  /** Unix time; zero for keys. */
  expiresAtMs?: number;
  /** Whether callers’ numbers come without most digits, and cannot be looked for. */
  callersMasked?: boolean;
  /** What the gateway lets this session do, as `invoices.read`. */
  permissions?: string[];
  /** Whether a supervisor is limited to teams or clients. */
  limited?: boolean;
  /** How long the gateway waits for a service: usually, and for requests that compute a month. */
  requestMsMax?: number;
  longRequestMsMax?: number;
}

export const sessionQuery = (by: Signed) =>
  queryOptions({
    queryKey: ['session', by.by, by.key],
    queryFn: async ({ signal }): Promise<Session> => {
      const response = await fetchSigned(new Request('/session', { signal, cache: 'no-store' }));
      if (!response.ok) throw await Problem.of(response);
      session.meet(by);
      const known = (await response.json()) as Session;
      const deadlineMs = Math.max(known.requestMsMax ?? 0, known.longRequestMsMax ?? 0);
      if (deadlineMs > 0) setGatewayDeadline(deadlineMs);
      known.companies.sort((one, other) => compareNames(one.companyName, other.companyName));
      return known;
    },
    enabled: by === session.now(),
    staleTime: 60_000,
  });

/** Ends the session: a person's everywhere, a key's in this tab. Without an answer the cookie stays, and so does the session. */
export async function signOut(leavePage: () => Promise<void>): Promise<void> {
  const { by } = session.now();
  if (by !== 'cookie') {
    session.leave();
    await leavePage();
    return;
  }
  // The page has asked about the shift.
  const response = await fetchSigned(new Request('/session?shift=keep', { method: 'DELETE' }));
  const { signOutAt = '' } = response.status === 200 ? ((await response.json()) as { signOutAt?: string }) : {};
  session.leave(response.ok || response.status === 401 ? null : 'end');
  await leavePage();
  // The identity provider has a session of its own.
  if (/^https?:/.test(signOutAt)) location.assign(signOutAt);
}

/** Why an identity provider did not sign the reader in, as a word of the gateway; empty when none was asked. */
export let providerFailure = '';

/** A key that came in a link to a host other than loopback. It is sent nowhere until the visitor agrees. */
export let unconfirmedKey: string | null = null;

/** Signs in with what the address carries. A link that is used up leads to the sign-in page. */
export async function enterByAddress(): Promise<void> {
  const { key, link, trusted, failed } = takenFromAddress();
  providerFailure = failed ?? '';
  if (key && trusted) session.enter(key);
  else unconfirmedKey = key;
  if (!link) return;
  const { signIn } = await import('./signIn');
  await signIn({ link }).catch(() => session.leave());
}
