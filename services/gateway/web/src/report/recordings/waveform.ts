/** What the player draws of a recording: the loudness of both channels, and marks from the contact's facts. */

import type { Fact } from '../../api/queries';

export interface Waveform {
  durationMs: number;
  /** Peaks from 0 to 1: first the customer's channel, then that of all other parties. */
  channels: [number[], number[]];
}

const FORMAT_MU_LAW = 7;

/** The peaks of a stereo µ-law WAV file in `count` steps; `null` for any other file. */
export function waveformOf(file: ArrayBuffer, count: number): Waveform | null {
  const view = new DataView(file);
  let sampleRate = 0;
  // RIFF chunks follow a header of 12 bytes; each has a name, a size, and content padded to an even length.
  for (let at = 12; at + 8 <= file.byteLength;) {
    const name = new TextDecoder().decode(new Uint8Array(file, at, 4));
    const size = Math.min(view.getUint32(at + 4, true), file.byteLength - at - 8);
    at += 8;
    if (
      name === 'fmt ' &&
      size >= 8 &&
      view.getUint16(at, true) === FORMAT_MU_LAW &&
      view.getUint16(at + 2, true) === 2
    ) {
      sampleRate = view.getUint32(at + 4, true);
    }
    if (name === 'data' && sampleRate > 0 && size > 1) {
      const samples = new Uint8Array(file, at, size);
      return {
        durationMs: ((size >> 1) * 1000) / sampleRate,
        channels: [peaks(samples, 0, count), peaks(samples, 1, count)],
      };
    }
    at += size + (size % 2);
  }
  return null;
}

/** The inverted low seven bits of a µ-law sample are its magnitude on a logarithmic scale (G.711), which suits a drawing. */
function peaks(samples: Uint8Array, channel: number, count: number): number[] {
  const frameCount = samples.length >> 1;
  return Array.from({ length: count }, (_, step) => {
    let peak = 0;
    const end = ((step + 1) * frameCount) / count;
    for (let frame = Math.floor((step * frameCount) / count); frame < end; frame++) {
      peak = Math.max(peak, ~(samples[frame * 2 + channel] ?? 0xff) & 0x7f);
    }
    return peak / 0x7f;
  });
}

export interface Mark {
  key: string;
  kind: 'hold' | 'pause' | 'transfer';
  fromMs: number;
  /** Equal to `fromMs` for a transfer. */
  toMs: number;
}

/** The fact that begins each kind of mark, and those that end it. */
const MARKS: Record<string, { kind: Mark['kind']; until: string[] }> = {
  LegHeld: { kind: 'hold', until: ['LegRetrieved', 'ContactTransferred'] },
  RecordingPaused: { kind: 'pause', until: ['RecordingResumed'] },
  ContactTransferred: { kind: 'transfer', until: ['ContactTransferred'] },
};

/** Holds, pauses and transfers within the recording that began with `start`. A pause is silence, so times need no correction. */
export function marksOf(facts: Fact[], start: Fact, durationMs: number): Mark[] {
  const offset = (fact: Fact) => Number(fact.occurredAtMs) - Number(start.occurredAtMs);
  return facts.flatMap((fact, index) => {
    const mark = MARKS[fact.name];
    if (!mark) return [];
    const end = facts.slice(index).find((it) => mark.until.includes(it.name));
    const [fromMs, toMs] = [offset(fact), end ? offset(end) : durationMs];
    if (toMs < 0 || fromMs >= durationMs) return [];
    return [{ key: fact.eventId, kind: mark.kind, fromMs: Math.max(0, fromMs), toMs: Math.min(durationMs, toMs) }];
  });
}
