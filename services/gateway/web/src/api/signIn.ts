/** How people sign in. */

import { queryOptions } from '@tanstack/react-query';

import { session } from '../session/key';
import { Problem } from './problem';

export interface Ways {
  password: boolean;
  providers: { id: string; name: string }[];
  /** Whether the cluster has no configuration, and so no account. */
  empty?: boolean;
}

const KEYS_ALONE: Ways = { password: false, providers: [] };

export const waysQuery = queryOptions({
  queryKey: ['ways'],
  queryFn: async ({ signal }): Promise<Ways> => {
    const response = await fetch('/session/ways', { signal });
    const told = response.ok && response.headers.get('content-type')?.startsWith('application/json');
    return told ? ((await response.json()) as Ways) : KEYS_ALONE;
  },
  staleTime: Infinity,
});

async function post(path: string, by: object): Promise<Response> {
  const headers = { 'content-type': 'application/json', 'x-trunkline-portal': '1' };
  const response = await fetch(path, { method: 'POST', headers, body: JSON.stringify(by) });
  if (!response.ok) throw await Problem.of(response);
  return response;
}

/** The answer sets the cookie. */
async function enter(path: string, by: object): Promise<void> {
  await post(path, by);
  session.enterByCookie();
}

/** Fails with `LINK_VOID` when the invitation was used or has expired. */
export async function invitedLogin(link: string): Promise<string> {
  const response = await post('/session/invitation', { link });
  return ((await response.json()) as { login: string }).login;
}

export const signIn = (by: { login: string; password: string } | { link: string }): Promise<void> =>
  enter('/session', by);

/** Gives the person of an invitation a password, and signs the person in. */
export const choosePassword = (link: string, password: string): Promise<void> =>
  enter('/session/password', { link, password });

export const isSetUp = async (): Promise<boolean> => (await fetch('/session/setup')).status === 409;

/** Gives an empty cluster its operator and first administrator, and signs that person in. */
export const setUpCluster = (fields: object): Promise<void> => enter('/session/setup', fields);
