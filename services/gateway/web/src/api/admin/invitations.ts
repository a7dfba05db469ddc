/** The links with which people choose their passwords. */

import { api, body } from '../client';

export const createInvitation = (login: string) =>
  body(api.POST('/v1/people/{login}:invite', { params: { path: { login } }, body: {} }));

/** `language` counts for a person without one. */
export const sendInvitation = (login: string, language: string) =>
  body(
    api.POST('/v1/people/{login}:sendInvitation', {
      params: { path: { login } },
      body: { portalAddress: location.origin, language },
    }),
  );
