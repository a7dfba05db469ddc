/** The typed client of the gateway's REST interface. */

import createClient from 'openapi-fetch';

import { localNow, syncClock } from '../session/clock';
import { session } from '../session/key';
import { Problem } from './problem';
import type { paths } from './schema';

/** Time for the gateway's own 504 to arrive, which names the service that was late. */
const MARGIN_MS = 5000;
/** The gateway's longest deadline; its default until the session tells. */
let gatewayMsMax = 30_000;

export function setGatewayDeadline(ms: number): void {
  gatewayMsMax = ms;
}

/** Sends a request with the key of this tab, or with the cookie. What the gateway refuses ends the session. */
export async function fetchSigned(request: Request): Promise<Response> {
  const by = session.now();
  if (by.key) request.headers.set('authorization', `Bearer ${by.key}`);
  // No page of another origin can send this header along with the cookie.
  else if (request.method !== 'GET') request.headers.set('x-trunkline-portal', '1');
  const sentAt = localNow();
  const response = await fetch(request);
  if (request.cache === 'no-store') syncClock(response, sentAt);
  if (response.status === 401) session.refuse(by);
  return response;
}

export const api = createClient<paths>({
  baseUrl: location.origin,
  cache: 'no-store',
  fetch: (request) => fetchSigned(new Request(request, { signal: bounded(request.signal) })),
});

function bounded(signal: AbortSignal): AbortSignal {
  return AbortSignal.any([signal, AbortSignal.timeout(gatewayMsMax + MARGIN_MS)]);
}

interface Answered<T> {
  data?: T;
  error?: unknown;
  response: Response;
}

/** The body of an answer, or its problem thrown. */
export async function body<T>(call: Promise<Answered<T>>): Promise<T> {
  const { data, error, response } = await call;
  if (response.ok && data !== undefined) return data;
  throw Problem.from(response, error);
}
