import './call.css';

import type { ReactNode } from 'react';

import { useNow } from '../../../app/now';
import { duration } from '../../../format/duration';
import { useText } from '../../../i18n/text';
import { ConnectionQuality } from '../../../phone';
import { Since } from '../../../parts/Since';
import { Command, Control } from '../Command';
import { Answer, HangUp, Hold, leads, Mute } from './CallButtons';
import type { Dock } from './Dock';
import { useLineStatus, type Line } from './line';
import { RecordingControls, RecordingState } from './RecordingControls';

/** The row of call controls. A control that does not apply now is disabled, so that none moves. `children` come last. */
export function CallControls({ of, dock, children }: { of: Line; dock: Dock; children?: ReactNode }): ReactNode {
  const t = useText();
  const { call, control } = of;
  if (of.ringing) {
    return (
      <div className="acts call-controls">
        <Answer of={of} />
        <HangUp of={of} />
      </div>
    );
  }
  const phase = call?.consultation?.phase;
  const conference = { title: t('transfer.conference'), icon: 'conference', shortcut: 'Alt+C' } as const;
  const joinable = phase === 'CONSULTATION_PHASE_TALKING' || phase === 'CONSULTATION_PHASE_HELD';
  return (
    <div className="acts call-controls">
      <Mute of={of} />
      <Hold of={of} />
      <Control title={t('control.keypad')} icon="keypad" shortcut="Alt+K" disabled={!call} {...dock.toggle('keypad')} />
      <Control
        title={t('transfer.open')}
        icon="transfer"
        shortcut="Alt+T"
        disabled={!leads(of) || Boolean(phase)}
        {...dock.toggle('transfer')}
      />
      {phase ? (
        <Command {...conference} disabled={!joinable} act={() => control.send('join')} />
      ) : (
        <Control {...conference} disabled={!leads(of)} {...dock.toggle('conference')} />
      )}
      <RecordingControls of={of} />
      {children}
      <HangUp of={of} />
    </div>
  );
}

/** The recording, the connection, and the timer, which runs through holds. */
export function CallMeters({ of, recorded }: { of: Line; recorded: boolean }): ReactNode {
  return (
    <div className="call-meters">
      <div className="small">
        {recorded && !of.ringing && <RecordingState of={of} />}
        {of.browserPhone && of.call?.phase !== 'CALL_PHASE_RECONNECTING' && <ConnectionQuality />}
      </div>
      <b className="work-timer" role="timer">
        <Since at={of.call?.sinceMs ?? 0} />
      </b>
    </div>
  );
}

export function CallStatus({ of }: { of: Line }): ReactNode {
  const t = useText();
  const { call, browserPhone } = of;
  const status = useLineStatus()(of);
  return (
    <p className="lead">
      <span role="status">
        {status}
        {(call?.muted || browserPhone?.muted) && <b className="missed"> · {t('control.muted')}</b>}
      </span>
      {call?.phase === 'CALL_PHASE_RECONNECTING' && <Countdown to={call.reconnectUntilMs} />}
    </p>
  );
}

function Countdown({ to }: { to: string }): ReactNode {
  return <span role="timer"> · {useText()('desk.ends', { time: duration(Number(to) - useNow(1000)) })}</span>;
}
