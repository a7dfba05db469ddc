import type { ReactNode } from 'react';

import type { Session } from '../../api/session';
import { useText } from '../../i18n/text';
import { Theme } from './Preferences';
import { SignOut } from './SignOut';

/** Who reads, and what one does seldom: the theme, and the way out. The browser itself opens and closes it. */
export function Account({ session }: { session: Session | undefined }): ReactNode {
  const t = useText();
  return (
    <>
      <button type="button" className="bare who" popoverTarget="account">
        {session?.name || t('shell.account')}
      </button>
      <div id="account" popover="auto" className="account">
        <Theme />
        <SignOut />
      </div>
    </>
  );
}
