import type { ReactNode } from 'react';

import { Text, useFormats, useText } from '../i18n/text';
import { Why } from './Why';

export interface Read {
  error: unknown;
  /** Unix time of the last good answer; zero when there was none. */
  dataUpdatedAt: number;
}

/** Why there is nothing newer, in the place of what would be there, with the time of the last good answer. */
export function Late({ of }: { of: Read }): ReactNode {
  const t = useText();
  const { clock } = useFormats();
  if (!of.error) return null;
  return (
    <p className="late" role="status">
      <Text id={of.dataUpdatedAt > 0 ? 'late.why' : 'late.unknown'} values={{ why: <Why of={of.error} /> }} />{' '}
      {of.dataUpdatedAt > 0 && t('late.since', { time: clock(of.dataUpdatedAt) })}
    </p>
  );
}
