import type { ReactNode } from 'react';

import type { AdherenceException } from '../../../api/rosters';
import { useText } from '../../../i18n/text';
import { useExceptionText } from './exceptionText';

/** What happened in an exception, in order. A single part says no more than the exception's name. */
export function ExceptionParts({ of }: { of: AdherenceException }): ReactNode {
  const t = useText();
  const { line } = useExceptionText();
  if (of.parts.length < 2) return null;
  return (
    <ol className="exception-parts quiet small" aria-label={t('roster.exceptionParts')}>
      {of.parts.map((it) => (
        <li key={it.fromMs}>{line(it)}</li>
      ))}
    </ol>
  );
}
