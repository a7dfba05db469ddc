import { useNavigate } from '@tanstack/react-router';
import { useContext, useMemo, useState, type ReactNode } from 'react';

import { zoneChoices, cityOf, ownZone } from '../../format/time';
import { useFormats, useText } from '../../i18n/text';
import { useNow } from '../now';
import { UsualZone } from '../zone';

/** The time in the view's zone, and which zone that is. */
export function Clock(): ReactNode {
  const t = useText();
  const { clock, zone, locale } = useFormats();
  const now = useNow(1000);
  const navigate = useNavigate();
  const usual = useContext(UsualZone);
  const near = [...new Set([usual, ownZone(), zone, 'UTC'])];
  // Asking four hundred zones for their offsets takes a moment, so it waits until the list is wanted.
  const [wanted, setWanted] = useState(false);
  const zones = useMemo(() => (wanted ? zoneChoices(locale) : []), [wanted, locale]);
  const choose = (next: string) =>
    navigate({ to: '.', search: (search) => ({ ...search, zone: next === usual ? undefined : next }) });
  return (
    <div className="clock">
      <b>{clock(now)}</b>
      <select
        aria-label={t('shell.zone')}
        value={zone}
        onChange={(event) => void choose(event.target.value)}
        onFocus={() => setWanted(true)}
        onPointerEnter={() => setWanted(true)}
      >
        {near.map((it) => (
          <option key={it} value={it}>
            {cityOf(it, locale)}
          </option>
        ))}
        {zones
          .filter(([id]) => !near.includes(id))
          .map(([id, name]) => (
            <option key={id} value={id}>
              {name}
            </option>
          ))}
      </select>
    </div>
  );
}
