/** The kinds of secrets, and the formats of those that the operator chooses. */

import type { MessageId } from '../../../i18n/languages';

export type SecretKind =
  | 'password'
  | 'client_secret'
  | 'refresh_token'
  | 'token'
  | 'app_secret'
  | 'verify_token'
  | 'identity_secret'
  | 'webhook_secret'
  | 'bot_secret'
  | 'secret'
  | 'bitrix24_code'
  | 'account'
  | 'code';

const KEY_BYTES = 32;
const SIGNING_KEY_COUNT_MAX = 3;
/** 24 to 64 bytes in padded Base64. */
const SIGNING_KEY = /^whsec_([A-Za-z\d+/]{4}){8,21}([A-Za-z\d+/]{2}==|[A-Za-z\d+/]{3}=)?$/;

/** The DTMF digits and pauses of an interpreter line's access code. Spaces and hyphens only group them. */
const ACCESS_CODE = /^[ -]*([\d*#A-D,][ -]*){1,64}$/;

export const secretName = (ownerId: string, kind: SecretKind): string =>
  `${ownerId}.${kind === 'bitrix24_code' ? 'secret' : kind}`;

/** Whether it is a key of Standard Webhooks. */
export const signs = (kind: SecretKind): boolean => ['secret', 'webhook_secret', 'bot_secret'].includes(kind);

export const canGenerate = (kind: SecretKind): boolean =>
  signs(kind) || kind === 'identity_secret' || kind === 'verify_token';

export function generate(kind: SecretKind): string {
  const bytes = [...crypto.getRandomValues(new Uint8Array(KEY_BYTES))];
  if (signs(kind)) return `whsec_${btoa(String.fromCharCode(...bytes))}`;
  return bytes.map((it) => it.toString(16).padStart(2, '0')).join('');
}

/** The message for a value that its service could not use. */
export function faultOf(kind: SecretKind, value: string): MessageId | undefined {
  if (kind === 'account' || kind === 'code') return ACCESS_CODE.test(value) ? undefined : 'secret.notDigits';
  const keys = value.split(/\s+/);
  if (signs(kind) && (keys.length > SIGNING_KEY_COUNT_MAX || !keys.every((it) => SIGNING_KEY.test(it))))
    return 'secret.notSigningKey';
  return kind === 'identity_secret' && new TextEncoder().encode(value).length < KEY_BYTES
    ? 'secret.tooShort'
    : undefined;
}
