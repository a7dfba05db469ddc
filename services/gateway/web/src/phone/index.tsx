/** The browser phone, as the pages use it. */

import './phone.css';

import { lazy, Suspense, useEffect, useState, useSyncExternalStore, type ReactNode } from 'react';

import { useText } from '../i18n/text';
import { attach, phone, statusMessage, usePhone } from './store';

export { usePhone } from './store';

const Settings = lazy(() => import('./Settings').then((it) => ({ default: it.Settings })));

/** The limits from which a connection counts as poor. */
const POOR = { roundTripMs: 400, lossPercent: 1 };

/** How many panels are on the screen. The dock shows itself only without one. */
const panels = { count: 0, changed: new EventTarget() };

function onPanels(listener: () => void): () => void {
  panels.changed.addEventListener('change', listener);
  return () => panels.changed.removeEventListener('change', listener);
}

function countPanel(by: number): void {
  panels.count += by;
  panels.changed.dispatchEvent(new Event('change'));
}

/** Keeps the agent's phone alive above the pages, and shows its calls and its troubles on pages without a panel. */
export function PhoneDock({ agentId }: { agentId: string }): ReactNode {
  const { status, call, trouble } = usePhone();
  const covered = useSyncExternalStore(onPanels, () => panels.count > 0);
  useEffect(() => attach(agentId), [agentId]);
  useEffect(() => {
    if (status !== 'asleep' && trouble !== 'blocked') return undefined;
    const waiting = new AbortController();
    for (const name of ['click', 'keydown']) {
      window.addEventListener(name, () => phone.switchOn(agentId), { signal: waiting.signal, once: true });
    }
    return () => waiting.abort();
  }, [agentId, status, trouble]);
  if (covered || !(call || trouble || status === 'asleep')) return null;
  return <Phone agentId={agentId} className="phone floating" />;
}

/** The phone's status block: switch, state, settings, and call buttons that work without a gateway. */
export function PhonePanel({ agentId }: { agentId: string }): ReactNode {
  useEffect(() => {
    countPanel(1);
    return () => countPanel(-1);
  }, []);
  return <Phone agentId={agentId} className="phone" />;
}

function Phone({ agentId, className }: { agentId: string; className: string }): ReactNode {
  const t = useText();
  const state = usePhone();
  const { status, trouble, warning, microphone, call } = state;
  const [settingsOpen, setSettingsOpen] = useState(false);
  const running = status === 'ready' || status === 'connecting';
  return (
    <section className={className} aria-label={t('phone.title')}>
      <header>
        <svg viewBox="0 0 16 16" aria-hidden="true">
          <path d="M2.5 10V8a5.5 5.5 0 0 1 11 0v2M2.5 9.5h2.5v4H2.5zM11 9.5h2.5v4H11z" />
        </svg>
        <b>{t('phone.title')}</b>
        {running && (
          <button className="link" onClick={() => setSettingsOpen(true)}>
            {t('phone.settings')}
          </button>
        )}
      </header>
      <p role="status" className={trouble ? 'trouble' : ''}>
        {t(statusMessage(state), { microphone })}
      </p>
      {warning && (
        <p role="alert" className="trouble">
          {t(`phone.warning.${warning}`)}
        </p>
      )}
      {call && <CallButtons />}
      {!running && (
        <div className="phone-buttons">
          <button onClick={() => phone.switchOn(agentId, status === 'elsewhere')}>{t(`phone.start.${status}`)}</button>
          {status === 'failed' && <button onClick={phone.switchOff}>{t('phone.switchOff')}</button>}
        </div>
      )}
      <Suspense>{settingsOpen && running && <Settings onClose={() => setSettingsOpen(false)} />}</Suspense>
    </section>
  );
}

/** Mute takes the place of Answer, so it ignores the second half of a double click. */
function CallButtons(): ReactNode {
  const t = useText();
  const { call, muted } = usePhone();
  const ringing = call?.state === 'ringing';
  return (
    <>
      <p className="phone-party">{call?.name || call?.number}</p>
      <div className="phone-buttons">
        {ringing ? (
          <button className="main" onClick={phone.answer}>
            {t('phone.answer')}
          </button>
        ) : (
          <button aria-pressed={muted} onClick={(click) => click.detail < 2 && phone.setMuted(!muted)}>
            {t('phone.mute')}
          </button>
        )}
        <button onClick={phone.hangUp}>{t(ringing ? 'phone.decline' : 'phone.hangUp')}</button>
      </div>
    </>
  );
}

/** The round trip and the loss of the browser's present call. */
export function ConnectionQuality(): ReactNode {
  const t = useText();
  const { quality } = usePhone();
  if (!quality) return null;
  const poor = quality.roundTripMs > POOR.roundTripMs || quality.lossPercent > POOR.lossPercent;
  return (
    <span className={poor ? 'phone-quality trouble' : 'phone-quality'}>
      <svg viewBox="0 0 16 16" aria-hidden="true">
        <path d={poor ? 'M3 14v-3M8 14V8' : 'M3 14v-3M8 14V7M13 14V2'} />
      </svg>
      <b>{t(poor ? 'phone.quality.poor' : 'phone.quality.good')}</b>
      {t('phone.quality.figures', { ms: quality.roundTripMs, loss: Math.ceil(quality.lossPercent) })}
    </span>
  );
}
