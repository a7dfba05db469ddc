import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { Text, useText } from '../../i18n/text';
import { useTitle } from '../title';

export function Missing(): ReactNode {
  const t = useText();
  useTitle(t('missing.title'));
  return (
    <main id="main" className="page">
      <h1>{t('missing.title')}</h1>
      <p className="lead">
        <Text id="missing.text" values={{ home: <Link to="/">{t('missing.home')}</Link> }} />
      </p>
    </main>
  );
}
