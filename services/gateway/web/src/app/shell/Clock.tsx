import { useNavigate } from '@tanstack/react-router';
import { useContext, useMemo, type ReactNode } from 'react';

import { cityOf, ownZone } from '../../format/time';
import { useFormats, useText } from '../../i18n/text';
import { useNow } from '../now';
import { UsualZone } from '../zone';

/** The time in the view's zone, and which zone that is. */
export function Clock(): ReactNode {
  const t = useText();
  const { clock, zone } = useFormats();
  const now = useNow(1000);
  const navigate = useNavigate();
  const usual = useContext(UsualZone);
  const zones = useMemo(
    () => [...new Set([usual, ownZone(), zone, 'UTC', ...Intl.supportedValuesOf('timeZone')])],
    [usual, zone],
  );
  const choose = (next: string) =>
    navigate({ to: '.', search: (search) => ({ ...search, zone: next === usual ? undefined : next }) });
  return (
    <div className="clock">
      <b>{clock(now)}</b>
      <select aria-label={t('shell.zone')} value={zone} onChange={(event) => void choose(event.target.value)}>
        {zones.map((it) => (
          <option key={it} value={it}>
            {cityOf(it)}
          </option>
        ))}
      </select>
    </div>
  );
}
