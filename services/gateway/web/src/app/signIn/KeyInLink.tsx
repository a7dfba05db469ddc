import type { ReactNode } from 'react';

import { useText } from '../../i18n/text';
import { session } from '../../session/key';
import { Preferences } from '../shell/Preferences';
import { useTitle } from '../title';

/** Asks before a key from a link is used. Declining leaves the present session as it is. */
export function KeyInLink({ apiKey, done }: { apiKey: string; done: () => void }): ReactNode {
  const t = useText();
  useTitle(t('signin.title'));
  const accept = () => {
    session.enter(apiKey);
    done();
  };
  return (
    <main id="main" className="signin">
      <h1>{t('keyInLink.title')}</h1>
      <p className="lead">{t('keyInLink.lead')}</p>
      <div className="acts">
        <button type="button" className="main" onClick={accept}>
          {t('keyInLink.accept')}
        </button>
        <button type="button" onClick={done}>
          {t('keyInLink.decline')}
        </button>
      </div>
      <Preferences />
    </main>
  );
}
