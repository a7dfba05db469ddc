import { useMemo, type ReactNode } from 'react';

import { zoneChoices, ownZone } from '../../format/time';
import { useFormats, useText } from '../../i18n/text';

/** What an empty cluster asks of its first administrator, besides a password. */
export function SetupFields(): ReactNode {
  const t = useText();
  const { locale } = useFormats();
  const zones = useMemo(() => zoneChoices(locale), [locale]);
  return (
    <>
      <label htmlFor="operatorName">{t('firstRun.operator')}</label>
      <input
        id="operatorName"
        name="operatorName"
        autoComplete="organization"
        pattern=".*\S.*"
        maxLength={100}
        required
      />
      <label htmlFor="timeZone">{t('firstRun.zone')}</label>
      <select id="timeZone" name="timeZone" defaultValue={ownZone()}>
        {zones.map(([id, name]) => (
          <option key={id} value={id}>
            {name}
          </option>
        ))}
      </select>
      <label htmlFor="name">{t('firstRun.name')}</label>
      <input id="name" name="name" autoComplete="name" pattern=".*\S.*" maxLength={100} required />
      <label htmlFor="login">{t('firstRun.login')}</label>
      <input
        id="login"
        name="login"
        autoComplete="username"
        autoCapitalize="none"
        spellCheck={false}
        pattern="\s*[\p{L}\p{N}._+@\-]+\s*"
        required
      />
    </>
  );
}
