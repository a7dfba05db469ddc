/**
 * How this tab is signed in: by an API key, which stays in sessionStorage and goes nowhere but into the Authorization header, or
 * by the gateway's cookie, which no script can read.
 */

const PLACE = 'trunkline-key';
const LOOPBACK = /^(localhost|127(\.\d+){3}|\[::1\])$/;

export interface Signed {
  /** `cookie` also while nobody knows whether there is one; `null` when the gateway wants a sign-in. */
  by: 'key' | 'cookie' | null;
  key: string | null;
  /** What the gateway has just refused; `end` when it could not end the session everywhere. */
  refused: 'key' | 'cookie' | 'end' | null;
}

const withKey = (key: string): Signed => ({ by: 'key', key, refused: null });
const WITH_COOKIE: Signed = { by: 'cookie', key: null, refused: null };

const kept = sessionStorage.getItem(PLACE);
let signed: Signed = kept ? withKey(kept) : WITH_COOKIE;
/** Whether the cookie was good before, so that its end is worth a word. */
let met = false;
const listeners = new Set<() => void>();

function change(next: Signed): void {
  signed = next;
  met = false;
  if (next.key) sessionStorage.setItem(PLACE, next.key);
  else sessionStorage.removeItem(PLACE);
  for (const listener of listeners) listener();
}

export const session = {
  now: (): Signed => signed,
  listen(listener: () => void): () => void {
    listeners.add(listener);
    return () => listeners.delete(listener);
  },
  enter: (key: string): void => change(withKey(key)),
  /** The gateway has just set the cookie. */
  enterByCookie: (): void => change({ ...WITH_COOKIE }),
  leave: (refused: Signed['refused'] = null): void => change({ by: null, key: null, refused }),
  /** The gateway answered what had been asked with `by`. */
  meet(by: Signed): void {
    if (by === signed) met = true;
  },
  /** The gateway does not know what was sent with a request. What is newer is not touched. */
  refuse(by: Signed): void {
    if (by === signed && by.by) change({ by: null, key: null, refused: by.by === 'key' || met ? by.by : null });
  },
};

/** The credentials that an address carries, and whether they may be used without a question. */
export interface LinkCredentials {
  /** An API key, from `#key=` or `?key=`. */
  key: string | null;
  /** A one-time sign-in token, from `#link=`; ignored unless the host is loopback. */
  link: string | null;
  /** Elsewhere than on loopback, a link from a third party could sign the visitor in to that party's account. */
  trusted: boolean;
}

export function credentialsIn(address: URL): LinkCredentials {
  const fragment = new URLSearchParams(address.hash.slice(1));
  const trusted = LOOPBACK.test(address.hostname);
  return {
    key: fragment.get('key') || address.searchParams.get('key') || null,
    link: (trusted && fragment.get('link')) || null,
    trusted,
  };
}

/** Reads what is valid for one visit only and removes it from the address, so that it is neither shared nor bookmarked. */
export function takenFromAddress(): LinkCredentials & { failed: string | null } {
  const address = new URL(location.href);
  // `signin` says why an identity provider refused.
  const found = { ...credentialsIn(address), failed: address.searchParams.get('signin') };
  if (found.key || found.link || found.failed) {
    address.searchParams.delete('key');
    address.searchParams.delete('signin');
    history.replaceState(null, '', address.pathname + address.search);
  }
  return found;
}
