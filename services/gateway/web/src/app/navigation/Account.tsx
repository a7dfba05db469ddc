import type { ReactNode } from 'react';

import { useText } from '../../i18n/text';
import { useSession } from '../session';
import { Preferences } from '../shell/Preferences';
import { SignOut } from '../shell/SignOut';

/** The user's menu: language, theme and sign-out. The browser itself opens and closes it. */
export function Account(): ReactNode {
  const t = useText();
  const name = useSession().name || t('shell.account');
  const words = name.split(/\s+/, 2);
  return (
    <>
      <button type="button" className="bare who" popoverTarget="account" aria-label={name} title={name}>
        <i data-initials={words.map(([initial]) => initial).join('')} />
        <span>{words[0]}</span>
      </button>
      <div id="account" popover="auto" className="account">
        <Preferences />
        <SignOut />
      </div>
    </>
  );
}
