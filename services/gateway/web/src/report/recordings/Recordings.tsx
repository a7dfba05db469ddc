import './recordings.css';

import { useMutation } from '@tanstack/react-query';
import { lazy, Suspense, useEffect, useRef, useState, type PointerEvent, type ReactNode } from 'react';

import { recordingOf } from '../../api/files';
import type { Fact } from '../../api/queries';
import { useMay } from '../../app/session';
import { duration } from '../../format/duration';
import { useText } from '../../i18n/text';
import { Failed } from '../../parts/Why';
import { marksOf, waveformOf, type Mark, type Waveform } from './waveform';

const Transcript = lazy(() => import('../speech/Transcript').then((it) => ({ default: it.Transcript })));

const BAR_COUNT = 160;
const HEIGHT = 56;

interface Props {
  company: string;
  contact: string;
  facts: Fact[];
  /** The line that a search has found. Its transcript is open from the start. */
  found?: { recording: number; atMs: number };
}

/** The recordings of a call. Audio and transcript are fetched only on request, because the audit log notes that. */
export function Recordings(props: Props): ReactNode {
  if (!useMay('listen')) return null;
  return props.facts
    .filter((fact) => fact.name === 'RecordingStarted')
    .map((start, index) => <Recording key={start.eventId} {...props} start={start} number={index + 1} />);
}

function Recording(props: Props & { start: Fact; number: number }): ReactNode {
  const { company, contact, facts, found, start, number } = props;
  const foundMs = found?.recording === number ? found.atMs : undefined;
  const t = useText();
  const read = useMutation({
    mutationFn: async () => {
      const { file, unmasked } = await recordingOf(company, contact, number);
      return {
        waveform: waveformOf(await file.arrayBuffer(), BAR_COUNT),
        address: URL.createObjectURL(file),
        unmasked,
      };
    },
  });
  const { address, waveform, unmasked } = read.data ?? {};
  useEffect(() => {
    if (!address) return undefined;
    return () => URL.revokeObjectURL(address);
  }, [address]);
  const audio = useRef<HTMLAudioElement>(null);
  const [playedMs, setPlayedMs] = useState(0);
  const [requested, setRequested] = useState(false);
  const reading = requested || foundMs !== undefined;
  const startMs = useRef(0);
  const seek = (ms: number) => {
    startMs.current = ms;
    if (audio.current) audio.current.currentTime = ms / 1000;
    else if (!read.isPending) read.mutate();
  };
  const name = t('call.recording', { number });
  const marks = waveform ? marksOf(facts, start, waveform.durationMs) : [];
  return (
    <div className="recording">
      <span>{name}</span>
      {address ? (
        // The transcript, where there is one, stands below.
        // oxlint-disable-next-line jsx-a11y/media-has-caption
        <audio
          ref={audio}
          src={address}
          aria-label={name}
          controls
          // Only the download says that masking is pending, so its warning has to come before the sound.
          autoPlay={!unmasked}
          onLoadedMetadata={() => startMs.current > 0 && seek(startMs.current)}
          onTimeUpdate={(event) => setPlayedMs(event.currentTarget.currentTime * 1000)}
        />
      ) : (
        <button type="button" disabled={read.isPending} onClick={() => seek(foundMs ?? startMs.current)}>
          {t('call.listen')}
        </button>
      )}
      {!reading && (
        <button type="button" onClick={() => setRequested(true)}>
          {t('speech.show')}
        </button>
      )}
      {unmasked && (
        <p role="alert" className="missed">
          {t('speech.unmasked')}
        </p>
      )}
      {waveform && <Channels of={waveform} playedMs={playedMs} marks={marks} seek={seek} />}
      {marks.map(({ key, kind, fromMs, toMs }) => (
        <button key={key} type="button" className={`link small mark-${kind}`} onClick={() => seek(fromMs)}>
          {t(`player.${kind}`)} {duration(fromMs)}
          {toMs > fromMs && `–${duration(toMs)}`}
        </button>
      ))}
      <Failed of={read} />
      <Suspense>
        {reading && (
          <Transcript
            companyId={company}
            contactId={contact}
            recording={number}
            positionMs={address ? playedMs : foundMs}
            foundMs={foundMs}
            onSeek={seek}
          />
        )}
      </Suspense>
    </div>
  );
}

interface Drawn {
  of: Waveform;
  playedMs: number;
  marks: Mark[];
  seek: (ms: number) => void;
}

/** The customer above the middle line, the other parties below it. The keyboard seeks with the audio element. */
function Channels({ of: { channels, durationMs }, playedMs, marks, seek }: Drawn): ReactNode {
  const t = useText();
  const x = (ms: number) => (ms / durationMs) * BAR_COUNT;
  const bars = (peaks: number[], direction: number) =>
    peaks
      .map(
        (peak, index) =>
          `M${index} ${HEIGHT / 2}h0.7v${(direction * (0.5 + peak * (HEIGHT / 2 - 1))).toFixed(1)}h-0.7z`,
      )
      .join('');
  const point = (event: PointerEvent<SVGSVGElement>) => {
    const { left, width } = event.currentTarget.getBoundingClientRect();
    seek(((event.clientX - left) / width) * durationMs);
  };
  return (
    <figure className="waveform">
      <svg
        viewBox={`0 0 ${BAR_COUNT} ${HEIGHT}`}
        height={HEIGHT}
        preserveAspectRatio="none"
        aria-hidden="true"
        onPointerDown={point}
      >
        <path d={bars(channels[0], -1)} className="fill-kept" />
        <path d={bars(channels[1], 1)} className="fill-wait" />
        {marks.map(({ key, kind, fromMs, toMs }) => (
          <path key={key} d={`M${x(fromMs)} 0v${HEIGHT}H${x(toMs)}V0`} className={`mark mark-${kind}`} />
        ))}
        <path d={`M${x(playedMs)} 0v${HEIGHT}`} className="played" />
      </svg>
      <figcaption className="small quiet">{t('player.channels')}</figcaption>
    </figure>
  );
}
