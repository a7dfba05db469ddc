import { useMutation, useQuery } from '@tanstack/react-query';
import type { FormEvent, ReactNode } from 'react';

import { providerFailure } from '../../api/session';
import { signIn, waysQuery } from '../../api/signIn';
import type { MessageId } from '../../i18n/languages';
import { useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { Failed } from '../../parts/Why';
import { session, type Signed } from '../../session/key';
import { Preferences } from '../shell/Preferences';
import { useTitle } from '../title';

/** The ways to sign in that the gateway offers; keys are always one. */
export function SignIn({ refused }: Pick<Signed, 'refused'>): ReactNode {
  const t = useText();
  useTitle(t('signin.title'));
  const read = useQuery(waysQuery);
  const { data: ways, isPending } = read;
  const people = ways && (ways.password || ways.providers.length > 0);
  const news = newsOf(refused);
  return (
    <main id="main" className="signin">
      <h1>Trunkline</h1>
      <p className="lead">{t('signin.lead')}</p>
      {people && news && (
        <p role="alert" className="missed">
          {t(news)}
        </p>
      )}
      <Late of={read} />
      {ways?.empty && ways.password && <p role="status">{t('signin.empty')}</p>}
      {ways?.password && <Password />}
      {ways && ways.providers.length > 0 && <Providers of={ways.providers} />}
      {people && (
        <details open={refused === 'key'}>
          <summary>{t('signin.withKey')}</summary>
          <Key refused={refused === 'key'} />
        </details>
      )}
      {!people && !isPending && <Key refused={refused === 'key'} />}
      <Preferences />
    </main>
  );
}

const PROVIDER: Record<string, MessageId> = {
  PROVIDER_AWAY: 'signin.providerAway',
  PERSON_UNKNOWN: 'signin.personUnknown',
  EMAIL_UNVERIFIED: 'signin.emailUnverified',
  TOO_MANY_GROUPS: 'signin.tooManyGroups',
  SIGN_IN_EXPIRED: 'signin.expired',
};

/** Why the reader is here, when that is not plain. */
function newsOf(refused: Signed['refused']): MessageId | null {
  if (refused === 'cookie') return 'signin.ended';
  if (refused === 'end') return 'signin.copies';
  return providerFailure ? (PROVIDER[providerFailure] ?? 'signin.providerRefused') : null;
}

function Password(): ReactNode {
  const t = useText();
  const entering = useMutation({
    mutationFn: (fields: FormData) =>
      signIn({ login: String(fields.get('login')).trim(), password: String(fields.get('password')) }),
  });
  const enter = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    entering.mutate(new FormData(event.currentTarget));
  };
  return (
    <form onSubmit={enter}>
      <label htmlFor="login">{t('signin.login')}</label>
      <input id="login" name="login" autoComplete="username" autoCapitalize="none" spellCheck={false} required />
      <label htmlFor="password">{t('signin.password')}</label>
      <input id="password" name="password" type="password" autoComplete="current-password" required />
      <Failed of={entering} />
      <button type="submit" className="main" disabled={entering.isPending}>
        {t('signin.enter')}
      </button>
    </form>
  );
}

/** The provider sends the reader back to the address that was asked for. */
function Providers({ of }: { of: { id: string; name: string }[] }): ReactNode {
  const t = useText();
  const to = location.pathname + location.search;
  return (
    <div className="acts">
      {of.map((it) => (
        <a key={it.id} className="file" href={`/session/start?${new URLSearchParams({ provider: it.id, to })}`}>
          {t('signin.by', { provider: it.name })}
        </a>
      ))}
    </div>
  );
}

function enterKey(event: FormEvent<HTMLFormElement>): void {
  event.preventDefault();
  const key = String(new FormData(event.currentTarget).get('key') ?? '').trim();
  if (key) session.enter(key);
}

function Key({ refused }: { refused: boolean }): ReactNode {
  const t = useText();
  return (
    <form onSubmit={enterKey}>
      <label htmlFor="key">{t('signin.key')}</label>
      <input
        id="key"
        name="key"
        type="password"
        autoComplete="off"
        spellCheck={false}
        required
        aria-describedby="refused"
        aria-invalid={refused}
      />
      <p id="refused" role="alert" className="missed">
        {refused && t('signin.refused')}
      </p>
      <button type="submit" className="main">
        {t('signin.enter')}
      </button>
    </form>
  );
}
