import type { ReactNode } from 'react';

import { useText } from '../../../i18n/text';

/** A large month takes seconds. */
export function Pending(): ReactNode {
  const t = useText();
  return (
    <p className="quiet" role="status">
      {t('reconciliation.pending')}
    </p>
  );
}
