import { useMutation, useQuery } from '@tanstack/react-query';
import { Link, useNavigate } from '@tanstack/react-router';
import { useEffect, useState, type FormEvent, type ReactNode } from 'react';

import { Problem } from '../../api/problem';
import { choosePassword, invitedLogin, isSetUp, setUpCluster } from '../../api/signIn';
import { useText } from '../../i18n/text';
import { Failed, Refusal } from '../../parts/Why';
import { useLanguage } from '../shell/Language';
import { Preferences } from '../shell/Preferences';
import { useTitle } from '../title';
import { SetupFields } from './SetupFields';

const LETTERS_MIN = 8;

/** Keeps an invitation out of the address bar and of bookmarks. The set-up link stays, so that its form survives a reload. */
function hideLink(): void {
  if (!location.hash.startsWith('#setup-')) history.replaceState(history.state, '', location.pathname);
}

/** Where an invitation or an empty cluster's set-up link leads: the person chooses a password, and is signed in with it. */
export function Welcome(): ReactNode {
  const t = useText();
  const navigate = useNavigate();
  const { language } = useLanguage();
  const [link, setLink] = useState(() => location.hash.slice(1));
  const first = link.startsWith('setup-');
  const title = t(first ? 'firstRun.title' : 'welcome.title');
  useTitle(title);
  useEffect(() => {
    // A newer link that is pasted into this tab does not load the page again.
    const take = (event: HashChangeEvent) => {
      setLink(new URL(event.newURL).hash.slice(1));
      hideLink();
    };
    hideLink();
    window.addEventListener('hashchange', take);
    return () => window.removeEventListener('hashchange', take);
  }, []);
  const choosing = useMutation({
    mutationFn: async (fields: FormData) => {
      const { again, ...entered } = Object.fromEntries(fields);
      if (entered.password !== again) throw new Refusal(t('welcome.differ'));
      await (first
        ? setUpCluster({ ...entered, link: location.hash.slice(1), language })
        : choosePassword(link, String(again)));
      await navigate({ to: first ? '/setup/start' : '/', replace: true });
    },
  });
  // Saving uses the link up, which is no reason to report it.
  const checking = !choosing.isPending && !choosing.isSuccess;
  const setUp = useQuery({ queryKey: ['setUp'], queryFn: isSetUp, enabled: checking && first });
  const login = useQuery({
    queryKey: ['invitation', link],
    queryFn: () => invitedLogin(link),
    enabled: checking && !first && link !== '',
  });
  const used = first ? setUp.data : login.error instanceof Problem && login.error.reason === 'LINK_VOID';
  const [lead, usedLead] = first
    ? (['firstRun.lead', 'refusal.ALREADY_SET_UP'] as const)
    : ([link ? 'welcome.lead' : 'welcome.noLink', 'welcome.used'] as const);
  const choose = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    choosing.mutate(new FormData(event.currentTarget));
  };
  return (
    <main id="main" className="signin">
      <h1>{title}</h1>
      <p className="lead" role="status">
        {t(used ? usedLead : lead)}
      </p>
      {used && <Link to="/">{t('signin.enter')}</Link>}
      {link && !used && (
        <form onSubmit={choose}>
          {first ? (
            <SetupFields />
          ) : (
            <>
              <label htmlFor="login">{t('signin.login')}</label>
              <input id="login" autoComplete="username" value={login.data ?? ''} readOnly />
            </>
          )}
          <label htmlFor="password">{t('welcome.password', { count: LETTERS_MIN })}</label>
          <input
            id="password"
            name="password"
            type="password"
            autoComplete="new-password"
            minLength={LETTERS_MIN}
            required
          />
          <label htmlFor="again">{t('welcome.again')}</label>
          <input id="again" name="again" type="password" autoComplete="new-password" required />
          <Failed of={choosing} />
          <button type="submit" className="main" disabled={choosing.isPending}>
            {t('welcome.enter')}
          </button>
        </form>
      )}
      <Preferences />
    </main>
  );
}
