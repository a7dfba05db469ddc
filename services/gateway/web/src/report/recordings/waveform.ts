/** What the player draws of a recording: the loudness of both channels, and marks from the contact's facts. */

import type { Fact } from '../../api/queries';
import type { MessageId } from '../../i18n/languages';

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

const MARKS: Record<string, MessageId> = {
  LegHeld: 'story.held',
  LegRetrieved: 'story.retrieved',
  ContactTransferred: 'player.transfer',
  RecordingPaused: 'story.recordingPaused',
  RecordingResumed: 'story.recordingResumed',
};

/** Holds, transfers and pauses within the recording that began with `start`. A pause is silence, so times need no correction. */
export function marksOf(
  facts: Fact[],
  start: Fact,
  durationMs: number,
): { key: string; atMs: number; id: MessageId }[] {
  return facts.flatMap((fact) => {
    const [id, atMs] = [MARKS[fact.name], Number(fact.occurredAtMs) - Number(start.occurredAtMs)];
    return id && atMs >= 0 && atMs < durationMs ? [{ key: fact.eventId, atMs, id }] : [];
  });
}
