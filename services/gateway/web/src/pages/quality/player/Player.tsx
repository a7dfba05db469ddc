import '../../../report/recordings/recordings.css';

import { useQuery } from '@tanstack/react-query';
import { useEffect, useId, useImperativeHandle, useRef, useState, type ReactNode, type Ref } from 'react';

import { recordingOf, type Recording } from '../../../api/files';
import { useNames } from '../../../api/names';
import { absent } from '../../../api/problem';
import type { Mark } from '../../../api/quality/evaluations';
import { contactQuery } from '../../../api/queries';
import { duration } from '../../../format/duration';
import { useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { marksOf, waveformOf, type Mark as Span } from '../../../report/recordings/waveform';
import { Transcript } from '../../../report/speech/Transcript';
import { isOfBot, speakersOf } from './speakers';

const BAR_COUNT = 240;
const RATES = [1, 1.5, 2];
const STEP_MS = 5000;

export interface Seeker {
  seek: (recording: number, ms: number) => void;
}

interface Props {
  company: string;
  contact: string;
  /** The evaluated agent; the player opens at that agent’s part. */
  agentId: string;
  recordingCount: number;
  marks: Mark[];
  /** Absent where the marks cannot change. */
  addMark?: ((recording: number, offsetMs: number) => void) | undefined;
  ref?: Ref<Seeker>;
}

/** One recording in the player. */
export interface Track {
  number: number;
  /** The agents who are heard. */
  names: string;
  /** Where the evaluated agent's part begins, if it has one. */
  ownFromMs: number | undefined;
  spans: (lengthMs: number) => Span[];
}

interface TrackProps extends Pick<Props, 'marks' | 'addMark' | 'ref'> {
  /** Tells the files of this player from those of others. */
  id: string;
  tracks: Track[];
  load: (recording: number) => Promise<Recording>;
  /** Absent for a listener who gets no transcript. */
  transcriptOf?: { companyId: string; contactId: string };
}

const bars = (peaks: number[], middle: number) =>
  peaks
    .map(
      (peak, index) => `M${index} ${(middle - 0.3 - peak * 22).toFixed(1)}h0.55v${(0.6 + peak * 44).toFixed(1)}h-0.55z`,
    )
    .join('');

/** A call's recordings: both channels with holds, pauses and the evaluator's marks, and the transcript below. */
export function Player({ company, contact, agentId, recordingCount, ...props }: Props): ReactNode {
  const [t, name] = [useText(), useNames(company)];
  const story = useQuery(contactQuery(company, contact));
  if (story.isPending) return <Late of={story} />;
  const facts = story.data?.facts ?? [];
  const [speakers, starts] = [speakersOf(facts), facts.filter((it) => it.name === 'RecordingStarted')];
  const tracks = Array.from({ length: recordingCount }, (_, index): Track => ({
    number: index + 1,
    names:
      [...new Set(speakers[index]?.map((it) => name(it.agentId)))].join(', ') ||
      (isOfBot(facts, index) ? t('speech.bot') : ''),
    ownFromMs: speakers[index]?.find((it) => it.agentId === agentId)?.fromMs,
    spans: (lengthMs) => (starts[index] ? marksOf(facts, starts[index], lengthMs) : []),
  }));
  return (
    <TrackPlayer
      {...props}
      id={contact}
      tracks={tracks}
      load={(number) => recordingOf(company, contact, number)}
      transcriptOf={{ companyId: company, contactId: contact }}
    />
  );
}

export function TrackPlayer({ id, tracks, load, transcriptOf, marks, addMark, ref }: TrackProps): ReactNode {
  const t = useText();
  const rateGroup = useId();
  const own = tracks.find((it) => it.ownFromMs !== undefined);
  const [recording, setRecording] = useState(own?.number ?? 1);
  const [positionMs, setPositionMs] = useState(own?.ownFromMs ?? 0);
  const track = tracks.find((it) => it.number === recording);
  const [playing, setPlaying] = useState(false);
  const [rate, setRate] = useState(1);
  const [skipping, setSkipping] = useState(false);
  const audio = useRef<HTMLAudioElement>(null);
  const read = useQuery({
    queryKey: ['recording', id, recording],
    queryFn: async () => {
      const { file, unmasked } = await load(recording);
      return { file, unmasked, waveform: waveformOf(await file.arrayBuffer(), BAR_COUNT) };
    },
    // Each request is an entry of the audit log.
    staleTime: Infinity,
    gcTime: 0,
  });
  const { file, waveform, unmasked } = read.data ?? {};
  useEffect(() => {
    if (!file || !audio.current) return undefined;
    const address = URL.createObjectURL(file);
    audio.current.src = address;
    return () => URL.revokeObjectURL(address);
  }, [file]);
  useEffect(() => {
    if (audio.current) audio.current.defaultPlaybackRate = audio.current.playbackRate = rate;
  }, [rate]);
  const lengthMs = waveform?.durationMs ?? 0;
  const spans = track?.spans(lengthMs) ?? [];
  const seek = (ms: number) => {
    setPositionMs(Math.max(0, ms));
    if (audio.current) audio.current.currentTime = Math.max(0, ms) / 1000;
  };
  const seekIn = (number: number, ms: number) => {
    const wanted = tracks.find((it) => it.number === Math.max(1, number));
    if (!wanted) return;
    setRecording(wanted.number);
    seek(ms);
  };
  useImperativeHandle(ref, () => ({ seek: seekIn }));
  const played = (ms: number) => {
    const hold = skipping && spans.find((it) => it.kind === 'hold' && it.fromMs <= ms && ms < it.toMs - 1);
    if (hold) seek(hold.toMs);
    else setPositionMs(ms);
  };
  const mark = () => addMark?.(recording, Math.round(positionMs));
  useEffect(() => {
    const pressed = (event: KeyboardEvent) => {
      const typing =
        event.target instanceof Element &&
        event.target.matches('textarea, select, input:not([type=radio], [type=checkbox], [type=range])');
      if (!addMark || event.code !== 'KeyM' || typing || event.ctrlKey || event.metaKey || event.altKey) return;
      event.preventDefault();
      mark();
    };
    window.addEventListener('keydown', pressed);
    return () => window.removeEventListener('keydown', pressed);
  });
  const x = (ms: number) => `${(ms / (lengthMs || 1)) * 100}%`;
  return (
    <>
      {absent(read.error) ? <p className="quiet">{t('scoring.noRecording')}</p> : <Late of={read} />}
      {/* oxlint-disable-next-line jsx-a11y/media-has-caption -- the transcript stands below */}
      <audio
        ref={audio}
        onPlay={() => setPlaying(true)}
        onPause={() => setPlaying(false)}
        onEmptied={() => setPlaying(false)}
        onLoadedMetadata={() => seek(positionMs)}
        onTimeUpdate={({ currentTarget }) => currentTarget.readyState > 0 && played(currentTarget.currentTime * 1000)}
      />
      {waveform && (
        <div className="player">
          <b className="small">{track?.names || t('column.agent')}</b>
          <b className="small">{t('column.caller')}</b>
          <svg className="waveform" height="130" aria-hidden="true">
            <svg y="30" height="100" viewBox={`0 0 ${BAR_COUNT} 100`} preserveAspectRatio="none">
              <path d={bars(waveform.channels[1], 25)} className="fill-kept" />
              <path d={bars(waveform.channels[0], 75)} className="fill-wait" />
            </svg>
            {spans.map(({ key, kind, fromMs, toMs }) => (
              <svg key={key} x={x(fromMs)} y="30" width={x(Math.max(toMs - fromMs, lengthMs / 500))} height="100">
                <rect width="100%" height="100" className={`mark mark-${kind}`} />
                <text x="50%" y="54">
                  {t(`player.${kind}`)} {duration(toMs - fromMs)}
                </text>
              </svg>
            ))}
            {[...marks.entries()]
              .filter(([, it]) => it.recording === recording)
              .map(([index, it]) => (
                <g key={index}>
                  <circle cx={x(Number(it.offsetMs))} cy="14" r="10" />
                  <text x={x(Number(it.offsetMs))} y="18">
                    {index + 1}
                  </text>
                </g>
              ))}
            <line x1={x(positionMs)} x2={x(positionMs)} y1="26" y2="130" className="played" />
          </svg>
          <input
            type="range"
            aria-label={t('scoring.position')}
            aria-valuetext={duration(positionMs)}
            max={Math.round(lengthMs)}
            step={100}
            value={positionMs}
            onChange={({ target }) => seek(Number(target.value))}
          />
        </div>
      )}
      <div className="controls player-controls">
        {tracks.length > 1 && (
          <select
            aria-label={t('scoring.recording')}
            value={recording}
            onChange={({ target }) => seekIn(Number(target.value), 0)}
          >
            {tracks.map(({ number, names }) => (
              <option key={number} value={number}>
                {[t('call.recording', { number }), names].filter(Boolean).join(': ')}
              </option>
            ))}
          </select>
        )}
        {file && (
          <>
            <button
              type="button"
              className="main"
              onClick={() => void (playing ? audio.current?.pause() : audio.current?.play())}
            >
              {t(playing ? 'scoring.pause' : 'scoring.play')}
            </button>
            <span>{t('scoring.played', { at: duration(positionMs), length: duration(lengthMs) })}</span>
            {[-STEP_MS, STEP_MS].map((ms) => (
              <button key={ms} type="button" onClick={() => seek(positionMs + ms)}>
                {t(ms < 0 ? 'scoring.back' : 'scoring.forward')}
              </button>
            ))}
            <fieldset className="segments">
              <legend className="unseen">{t('scoring.speed')}</legend>
              {RATES.map((it) => (
                <label key={it}>
                  <input type="radio" name={rateGroup} checked={it === rate} onChange={() => setRate(it)} />
                  {it}×
                </label>
              ))}
            </fieldset>
            <label>
              <input type="checkbox" checked={skipping} onChange={({ target }) => setSkipping(target.checked)} />{' '}
              {t('scoring.skipHolds')}
            </label>
            {addMark && (
              <button type="button" aria-keyshortcuts="M" onClick={mark}>
                {t('scoring.addMark')}
              </button>
            )}
          </>
        )}
      </div>
      {unmasked && <p className="missed">{t('speech.unmasked')}</p>}
      {file && transcriptOf && (
        <Transcript {...transcriptOf} recording={recording} positionMs={positionMs} onSeek={seek} />
      )}
      {file && <p className="small quiet foot">{t('scoring.audited')}</p>}
    </>
  );
}
