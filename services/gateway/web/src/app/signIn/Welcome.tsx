import { useMutation } from '@tanstack/react-query';
import { useNavigate } from '@tanstack/react-router';
import { useEffect, useState, type FormEvent, type ReactNode } from 'react';

import { choosePassword } from '../../api/signIn';
import { useText } from '../../i18n/text';
import { Failed, Refusal } from '../../parts/Why';
import { Preferences } from '../shell/Preferences';
import { useTitle } from '../title';

const LETTERS_MIN = 8;

/** Where an invitation leads: the person chooses a password, and is signed in with it. The link works once. */
export function Welcome(): ReactNode {
  const t = useText();
  const navigate = useNavigate();
  const [link] = useState(() => location.hash.slice(1));
  useTitle(t('welcome.title'));
  // Nobody who looks at the address later signs in with it.
  useEffect(() => history.replaceState(history.state, '', location.pathname), []);
  const choosing = useMutation({
    mutationFn: async (fields: FormData) => {
      const password = String(fields.get('password'));
      if (password !== fields.get('again')) throw new Refusal(t('welcome.differ'));
      await choosePassword(link, password);
      await navigate({ to: '/' });
    },
  });
  const choose = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    choosing.mutate(new FormData(event.currentTarget));
  };
  return (
    <main id="main" className="signin">
      <h1>{t('welcome.title')}</h1>
      <p className="lead">{t(link ? 'welcome.lead' : 'welcome.noLink')}</p>
      {link && (
        <form onSubmit={choose}>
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
