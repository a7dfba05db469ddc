import { lazy, Suspense, useEffect, useState, type ReactNode } from 'react';

import { useText } from '../i18n/text';
import { Control } from '../pages/desk/Command';
import { attach, phone, statusMessage, usePhone } from './store';

const Settings = lazy(() => import('./Settings').then((it) => ({ default: it.Settings })));

interface Props {
  agentId: string;
  /** Whether the agent takes calls. If not, the phone is hidden while it is off. */
  offered: boolean;
  /** Whether it shows its own call buttons, which work without a gateway. */
  controls: boolean;
}

/** Keeps the agent's phone alive above the pages, and shows its switch, state and settings. */
export function HeaderPhone({ agentId, offered, controls }: Props): ReactNode {
  const t = useText();
  const state = usePhone();
  const { status, trouble, warning, microphone, call } = state;
  const [settingsOpen, setSettingsOpen] = useState(false);
  useEffect(() => attach(agentId), [agentId]);
  useEffect(() => {
    if (status !== 'asleep' && trouble !== 'blocked') return undefined;
    const waiting = new AbortController();
    for (const name of ['click', 'keydown']) {
      window.addEventListener(name, () => phone.switchOn(agentId), { signal: waiting.signal, once: true });
    }
    return () => waiting.abort();
  }, [agentId, status, trouble]);
  if (!offered && status === 'off') return null;
  const running = status === 'ready' || status === 'connecting';
  const warns = warning && !trouble;
  const faulty = Boolean(trouble ?? warning) || status === 'asleep';
  const message = warns ? t(`phone.warning.${warning}`) : t(statusMessage(state), { microphone });
  const urgent = trouble || status === 'asleep' || (call && (controls || warning));
  return (
    <section className={urgent ? 'phone urgent' : 'phone'} aria-label={t('phone.title')}>
      <svg className="desk-icon" viewBox="0 0 16 16" aria-hidden="true">
        <path d="M2.5 10V8a5.5 5.5 0 0 1 11 0v2M2.5 9.5h2.5v4H2.5zM11 9.5h2.5v4H11z" />
      </svg>
      <div className="bar-text" title={message}>
        {running && !faulty && <b className="cut">{(controls && (call?.name || call?.number)) || t('phone.title')}</b>}
        <p
          role={warns ? 'alert' : 'status'}
          className={faulty ? 'two-lines missed' : running ? 'cut quiet' : 'two-lines'}
        >
          {message}
        </p>
      </div>
      {call && controls ? (
        <CallButtons />
      ) : running ? (
        <button className="link" onClick={() => setSettingsOpen(true)}>
          {t('phone.settings')}
        </button>
      ) : (
        <button onClick={() => phone.switchOn(agentId, status === 'elsewhere')}>{t(`phone.start.${status}`)}</button>
      )}
      {status === 'failed' && (
        <Control title={t('phone.switchOff')} icon="close" className="icon-only" onClick={phone.switchOff} />
      )}
      <Suspense>{settingsOpen && running && <Settings onClose={() => setSettingsOpen(false)} />}</Suspense>
    </section>
  );
}

function CallButtons(): ReactNode {
  const t = useText();
  const ringing = usePhone().call?.state === 'ringing';
  return (
    <div className="acts call-controls">
      <AnswerOrMute />
      <Control title={t(ringing ? 'phone.decline' : 'phone.hangUp')} className="hang-up" onClick={phone.hangUp} />
    </div>
  );
}

/** Mute takes the place of Answer, so it ignores the second half of a double click. */
export function AnswerOrMute(): ReactNode {
  const t = useText();
  const { call, muted } = usePhone();
  if (!call) return null;
  if (call.state === 'ringing') return <Control title={t('phone.answer')} className="main" onClick={phone.answer} />;
  return (
    <Control
      title={t('phone.mute')}
      icon="mute"
      pressed={muted}
      onClick={(click) => click.detail < 2 && phone.setMuted(!muted)}
    />
  );
}
