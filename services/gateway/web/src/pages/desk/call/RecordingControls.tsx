import type { ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { Command } from '../Command';
import type { Line } from './line';

const STATES = { CALL_RECORDING_UNSPECIFIED: 'off', CALL_RECORDING_RUNNING: 'on', CALL_RECORDING_PAUSED: 'paused' };

/** The action for each state. The media node also allows pausing a paused recording. */
const TOGGLES = {
  CALL_RECORDING_RUNNING: ['RECORDING_ACTION_PAUSE', 'recording.pause', 'pause'],
  CALL_RECORDING_PAUSED: ['RECORDING_ACTION_RESUME', 'recording.resume', 'record'],
  CALL_RECORDING_UNSPECIFIED: ['RECORDING_ACTION_BEGIN', 'recording.begin', 'record'],
} as const;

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
  const toggle = call && TOGGLES[call.recording];
  return (
    <>
      {toggle && allowed.includes(toggle[0]) && (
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
