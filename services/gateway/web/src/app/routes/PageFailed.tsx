import type { ErrorComponentProps } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { useText } from '../../i18n/text';

/** A page that could not be drawn. The rest of the portal goes on. */
export function PageFailed({ error, reset }: ErrorComponentProps): ReactNode {
  const t = useText();
  return (
    <main id="main" className="page">
      <h1>{t('failed.title')}</h1>
      <p className="lead">{error instanceof Error ? error.message : String(error)}</p>
      <button type="button" onClick={reset}>
        {t('failed.again')}
      </button>
    </main>
  );
}
