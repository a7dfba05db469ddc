import { useNavigate } from '@tanstack/react-router';
import { useContext, useMemo, useState, type ReactNode } from 'react';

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
  const near = [...new Set([usual, ownZone(), zone, 'UTC'])];
  // Asking four hundred zones for their offsets takes a moment, so it waits until the list is wanted.
  const [wanted, setWanted] = useState(false);
  const regions = useMemo(() => (wanted ? zonesByRegion() : []), [wanted]);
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
            {cityOf(it)}
          </option>
        ))}
        {regions.map(([region, zones]) => (
          <optgroup key={region} label={region}>
            {zones
              .filter((it) => !near.includes(it.id))
              .map(({ id, name }) => (
                <option key={id} value={id}>
                  {name}
                </option>
              ))}
          </optgroup>
        ))}
      </select>
    </div>
  );
}

/** All zones by the first part of their id, each named with its present offset: `Indiana/Knox (UTC-6)`. */
function zonesByRegion(): [string, { id: string; name: string }[]][] {
  const regions = new Map<string, { id: string; name: string }[]>();
  for (const id of Intl.supportedValuesOf('timeZone')) {
    const [region = '', ...place] = id.replaceAll('_', ' ').split('/');
    if (place.length === 0) continue;
    const parts = new Intl.DateTimeFormat('en', { timeZone: id, timeZoneName: 'shortOffset' }).formatToParts();
    const offset = parts.find((it) => it.type === 'timeZoneName')?.value.replace('GMT', 'UTC');
    regions.set(region, [...(regions.get(region) ?? []), { id, name: `${place.join('/')} (${offset})` }]);
  }
  return [...regions];
}
