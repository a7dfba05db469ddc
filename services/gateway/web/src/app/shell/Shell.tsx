import { useQuery } from '@tanstack/react-query';
import { Outlet, useMatches } from '@tanstack/react-router';
import { lazy, Suspense, useEffect, useState, useSyncExternalStore, type ReactNode } from 'react';

import { sessionQuery, unconfirmedKey } from '../../api/session';
import { knownZone, ownZone } from '../../format/time';
import { chosenLanguage, languageOf } from '../../i18n/languages';
import { useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { session, type Signed as By } from '../../session/key';
import { ALL_CLIENTS } from '../client';
import { Header } from './Header';
import { useLanguage } from './Language';
import { useSeatedAgents } from '../agent/seat';
import { UsualZone } from '../zone';

// Readers who are signed in do without it.
const SignIn = lazy(() => import('../signIn/SignIn').then((it) => ({ default: it.SignIn })));
const KeyInLink = lazy(() => import('../signIn/KeyInLink').then((it) => ({ default: it.KeyInLink })));
const AgentSession = lazy(() => import('../agent/AgentSession').then((it) => ({ default: it.AgentSession })));

/** The frame of every page. Without a session it shows the sign-in instead, under the same address. */
export function Shell(): ReactNode {
  const by = useSyncExternalStore(session.listen, session.now);
  const { whole } = useLanguage();
  // Who is invited is signed in by that page.
  const invited = useMatches({ select: (matches) => matches.at(-1)?.routeId === '/welcome' });
  const [offered, setOffered] = useState(unconfirmedKey);
  if (offered) return <Suspense>{whole && <KeyInLink apiKey={offered} done={() => setOffered(null)} />}</Suspense>;
  if (invited) return <Suspense>{whole && <Outlet />}</Suspense>;
  if (by.by) return <Signed by={by} />;
  return <Suspense>{whole && <SignIn refused={by.refused} />}</Suspense>;
}

function Signed({ by }: { by: By }): ReactNode {
  const t = useText();
  const { whole, show } = useLanguage();
  const first = useMatches({
    select: (matches) => matches.some((it) => it.routeId === '/$company/' && it.params.company !== ALL_CLIENTS),
  });
  const [loaded, setLoaded] = useState<typeof import('../navigation')>();
  useEffect(() => void import('../navigation').then(setLoaded), []);
  const known = useQuery({ ...sessionQuery(by), refetchInterval: ({ state }) => (state.data ? false : 2000) });
  const seated = useSeatedAgents(known.data);
  const own = languageOf(known.data?.language);
  useEffect(() => {
    if (own && !chosenLanguage()) void show(own);
  }, [own, show]);
  // Whether there is a cookie, the gateway alone can tell.
  if (by.by === 'cookie' && known.isPending && !known.failureReason) return null;
  const parts = whole && loaded;
  const zone = known.data?.timeZone;
  return (
    <UsualZone value={zone && knownZone(zone) ? zone : ownZone()}>
      <a className="skip" href="#main">
        {t('shell.skip')}
      </a>
      <Header
        client={parts && <parts.ClientFilter />}
        phone={
          <Suspense>
            {whole && seated.map((it, index) => <AgentSession key={it} agentId={it} hasPhone={index === 0} />)}
          </Suspense>
        }
        search={parts && <parts.Find />}
      />
      {parts && (known.data || known.failureReason) ? <parts.Navigation /> : <div className="navigation" />}
      <div className="content">
        {known.data ? (
          <Suspense>{first ? <Outlet /> : parts && <parts.ClientGate />}</Suspense>
        ) : (
          <main id="main" className="page">
            <Late of={known} />
          </main>
        )}
      </div>
    </UsualZone>
  );
}
