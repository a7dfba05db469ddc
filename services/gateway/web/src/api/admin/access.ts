/** Who and which programs get in. */

import { queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import { unlessAbsent } from '../problem';
import type { components } from '../schema';
import { createInvitation } from './invitations';

type Schemas = components['schemas'];
export type Person = Schemas['trunkline.directory.v1.PersonView'];
export type Key = Schemas['trunkline.directory.v1.ApiKeyView'];
export type Role = Person['role'];
/** What can be said of a person. */
export type Particulars = Pick<Person, 'name' | 'role' | 'companies' | 'teams' | 'agentId' | 'language' | 'subject'>;

/** Whether the person has neither a password nor an identity provider. */
export const needsInvitation = (of: Person): boolean => !of.protected && !of.subject;

const QUIET_MS = 30_000;

export const peopleQuery = queryOptions({
  queryKey: ['people'],
  queryFn: async ({ signal }) => (await body(api.GET('/v1/people', { signal }))).people,
  refetchInterval: unlessAbsent(QUIET_MS),
});

export const keysQuery = queryOptions({
  queryKey: ['keys'],
  queryFn: async ({ signal }) => (await body(api.GET('/v1/keys', { signal }))).keys,
  refetchInterval: unlessAbsent(QUIET_MS),
});

const person = (login: string) => ({ path: { login } });
const key = (name: string) => ({ path: { name } });

export const addPerson = (login: string, of: Particulars) => body(api.POST('/v1/people', { body: { login, ...of } }));
export const changePerson = (login: string, of: Particulars) =>
  body(api.PUT('/v1/people/{login}', { params: person(login), body: of }));
export const removePerson = (login: string) => body(api.DELETE('/v1/people/{login}', { params: person(login) }));
export const signPersonOut = (login: string) =>
  body(api.POST('/v1/people/{login}:signOut', { params: person(login), body: {} }));

/** The address at which the person chooses a password, once. */
export async function invite(login: string, portalAddress: string): Promise<string> {
  const { path } = await createInvitation(login);
  return portalAddress + path;
}

export const addKey = (of: { name: string; companyId: string; expiresAtMs: string }) =>
  body(api.POST('/v1/keys', { body: of }));
export const rotateKey = (name: string, overlapMs: string) =>
  body(api.POST('/v1/keys/{name}:rotate', { params: key(name), body: { overlapMs } }));
export const revokeKey = (name: string) => body(api.DELETE('/v1/keys/{name}', { params: key(name) }));
