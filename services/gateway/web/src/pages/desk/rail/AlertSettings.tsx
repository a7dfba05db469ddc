import '../../../parts/action.css';

import { useEffect, useState, type ReactNode } from 'react';

import { notificationPermission } from '../../../app/agent/notify';
import { useText } from '../../../i18n/text';
import { prefer, preferences, type Preferences } from '../../../phone/preferences';

const current = () => ({
  alertSound: true,
  notifications: true,
  ...preferences(),
  permission: notificationPermission(),
});

/** The switches for the sound and the desktop notifications, and the browser's permission. */
export function AlertSettings(): ReactNode {
  const t = useText();
  const [{ permission, ...on }, setState] = useState(current);
  useEffect(() => {
    // The browser's settings and other tabs change these.
    const read = () => setState(current());
    window.addEventListener('focus', read);
    return () => window.removeEventListener('focus', read);
  }, []);
  const ask = () => void Notification.requestPermission().then(() => setState(current()));
  const change = (next: Preferences) => {
    prefer(next);
    setState(current());
    if (next.notifications && permission === 'default') ask();
  };
  const missing = on.notifications && permission !== 'granted' && permission;
  return (
    <>
      {missing === 'default' && (
        <button type="button" className="small" onClick={ask}>
          {t('alerts.allow')}
        </button>
      )}
      <button type="button" className="link small" popoverTarget="alerts">
        {missing === 'denied' ? <span className="missed">{t('alerts.blocked')}</span> : t('alerts.title')}
      </button>
      <section id="alerts" popover="auto" className="shortcuts alert-settings" aria-label={t('alerts.title')}>
        <h2>{t('alerts.title')}</h2>
        <div className="fields">
          {(['alertSound', 'notifications'] as const).map((name) => (
            <label key={name} className="choice">
              <input type="checkbox" checked={on[name]} onChange={(it) => change({ [name]: it.target.checked })} />
              {t(`alerts.${name}`)}
            </label>
          ))}
          {missing && <p className="missed">{t(`alerts.permission.${missing}`)}</p>}
          <p className="small quiet">{t('alerts.hint')}</p>
        </div>
      </section>
    </>
  );
}
