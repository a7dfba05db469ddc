import type { ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { Command } from '../Command';
import type { Line } from './line';

const STATES = { CALL_RECORDING_UNSPECIFIED: 'off', CALL_RECORDING_RUNNING: 'on', CALL_RECORDING_PAUSED: 'paused' };

/** Only one of these is allowed at a time. */
const TOGGLES = [
  ['RECORDING_ACTION_PAUSE', 'recording.pause', 'pause'],
  ['RECORDING_ACTION_RESUME', 'recording.resume', 'record'],
  ['RECORDING_ACTION_BEGIN', 'recording.begin', 'record'],
] as const;

/** The recording's state as the media node has it. */
export function RecordingState({ of: { call, error } }: { of: Line }): ReactNode {
  const t = useText();
  if (!call && !error) return null;
  const state = call && !error ? STATES[call.recording] : 'unknown';
  return (
    <b className={`recording-state recording-${state}`} role="status">
      {t('recording.state', { state })}
    </b>
  );
}

/** What the queue's rule lets the agent do with the recording now. */
export function RecordingControls({ of: { call, control } }: { of: Line }): ReactNode {
  const t = useText();
  const allowed = call?.recordingActions ?? [];
  const toggle = TOGGLES.find(([action]) => allowed.includes(action));
  return (
    <>
      {toggle && (
        <Command
          title={t(toggle[1])}
          icon={toggle[2]}
          className="unhinted"
          shortcut="Alt+R"
          act={() => control.record(toggle[0])}
        />
      )}
      {allowed.includes('RECORDING_ACTION_END') && (
        <Command title={t('recording.end')} className="unhinted" act={() => control.record('RECORDING_ACTION_END')} />
      )}
    </>
  );
}
