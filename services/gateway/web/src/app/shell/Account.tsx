import { useMutation } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { signOut, type Session } from '../../api/session';
import { useText } from '../../i18n/text';
import { Failed } from '../../parts/Why';
import { Theme } from './Preferences';

/** Who reads, and what one does seldom: the theme, and the way out. The browser itself opens and closes it. */
export function Account({ session }: { session: Session | undefined }): ReactNode {
  const t = useText();
  const leaving = useMutation({ mutationFn: signOut });
  return (
    <>
      <button type="button" className="bare who" popoverTarget="account">
        {session?.name || t('shell.account')}
      </button>
      <div id="account" popover="auto" className="account">
        <Theme />
        <button type="button" disabled={leaving.isPending} onClick={() => leaving.mutate()}>
          {t('shell.leave')}
        </button>
        <Failed of={leaving} />
      </div>
    </>
  );
}
