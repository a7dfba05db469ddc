import { useState, type ReactNode } from 'react';

import { LANGUAGES } from '../../i18n/languages';
import { useText } from '../../i18n/text';
import { useLanguage } from './Language';
import { applyTheme, chosenTheme, THEMES, type Theme as Chosen } from '../theme';

/** Language and theme. */
export function Preferences(): ReactNode {
  return (
    <div className="preferences">
      <Languages />
      <Theme />
    </div>
  );
}

function Languages(): ReactNode {
  const t = useText();
  const { language, choose } = useLanguage();
  return (
    <div role="group" aria-label={t('shell.language')}>
      {LANGUAGES.map((it) => (
        <button
          key={it}
          type="button"
          className="bare"
          lang={it}
          aria-pressed={it === language}
          onClick={() => choose(it)}
        >
          {it.toUpperCase()}
        </button>
      ))}
    </div>
  );
}

function Theme(): ReactNode {
  const t = useText();
  const [theme, setTheme] = useState(chosenTheme);
  const dress = (next: Chosen) => {
    applyTheme(next);
    setTheme(next);
  };
  return (
    <label className="theme">
      {t('shell.theme')}
      <select value={theme} onChange={(event) => dress(event.target.value as Chosen)}>
        {THEMES.map((it) => (
          <option key={it} value={it}>
            {t(`shell.theme.${it}`)}
          </option>
        ))}
      </select>
    </label>
  );
}
