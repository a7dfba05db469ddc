import { useMutation } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { signOut } from '../../api/session';
import { useText } from '../../i18n/text';
import { Failed } from '../../parts/Why';

export function SignOut(): ReactNode {
  const t = useText();
  const leaving = useMutation({ mutationFn: signOut });
  return (
    <>
      <button type="button" disabled={leaving.isPending} onClick={() => leaving.mutate()}>
        {t('shell.leave')}
      </button>
      <Failed of={leaving} />
    </>
  );
}
