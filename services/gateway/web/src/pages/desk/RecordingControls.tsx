import { useState, type ReactNode } from 'react';

import { desk, type AtDesk, type Recording, type Slot } from '../../api/desk/desk';
import type { MessageId } from '../../i18n/languages';
import { useText } from '../../i18n/text';
import type { Read } from '../../parts/Late';
import { Command } from './Command';
import { SETTLE_MS } from './useContact';

const STATES = {
  RECORDING_STATE_UNSPECIFIED: 'off',
  RECORDING_STATE_RECORDING: 'on',
  RECORDING_STATE_PAUSED: 'paused',
} as const;
type State = (typeof STATES)[keyof typeof STATES];

interface Props {
  agentId: string;
  slot: Slot;
  read: Read & { data: AtDesk | undefined };
  changed: () => void;
}

/** The recording's state as the server knows it, and what the queue's rule lets the agent do. */
export function RecordingControls({ agentId, slot, read, changed }: Props): ReactNode {
  const t = useText();
  // The media node's confirmation is newer than what reporting says for a moment.
  const [confirmed, setConfirmed] = useState<{ state: State; at: number } | null>(null);
  const { data } = read;
  if (data?.recording === 'RECORDING_RULE_UNSPECIFIED' || (!data && !read.error)) return null;
  const reported = data && !read.error ? STATES[data.recordingState] : 'unknown';
  const fresher = confirmed && !read.error && read.dataUpdatedAt < confirmed.at + SETTLE_MS;
  const state = fresher ? confirmed.state : reported;
  const command = (title: MessageId, action: Recording, then: State, shortcut?: string) => {
    const act = async () => {
      await desk.record(agentId, slot.contactId, action);
      setConfirmed({ state: then, at: Date.now() });
      changed();
    };
    return <Command title={t(title)} act={act} shortcut={shortcut} />;
  };
  const toggle = {
    off: () => command('recording.begin', 'RECORDING_ACTION_BEGIN', 'on', 'Alt+R'),
    on: () => command('recording.pause', 'RECORDING_ACTION_PAUSE', 'paused', 'Alt+R'),
    paused: () => command('recording.resume', 'RECORDING_ACTION_RESUME', 'on', 'Alt+R'),
    unknown: () => command('recording.pause', 'RECORDING_ACTION_PAUSE', 'paused', 'Alt+R'),
  };
  const stoppable = state !== 'off' && data?.recording !== 'RECORDING_RULE_ALWAYS';
  return (
    <>
      {toggle[state]()}
      {state === 'unknown' && command('recording.resume', 'RECORDING_ACTION_RESUME', 'on')}
      {stoppable && command('recording.end', 'RECORDING_ACTION_END', 'off')}
      <b className={`recording recording-${state}`} role="status">
        {t('recording.state', { state })}
      </b>
    </>
  );
}
