/** Converts uploads to the samples that the directory stores, and those back to a file that a browser plays. */

const RATE = 8000;
/** 30 s of 16-bit samples: the longest part that the server takes. */
const PART_BYTES = 30 * RATE * 2;
export const SECONDS_MAX = 600;

/** Mixes channels down to 16-bit little-endian samples, in parts. */
export function partsOfChannels(channels: Float32Array[]): Uint8Array[] {
  const count = channels[0]?.length ?? 0;
  const view = new DataView(new ArrayBuffer(count * 2));
  for (let at = 0; at < count; at++) {
    let sum = 0;
    for (const channel of channels) sum += channel[at] ?? 0;
    view.setInt16(at * 2, Math.round(Math.max(-1, Math.min(1, sum / channels.length)) * 32_767), true);
  }
  const bytes = new Uint8Array(view.buffer);
  return Array.from({ length: Math.ceil(bytes.length / PART_BYTES) }, (_, at) =>
    bytes.subarray(at * PART_BYTES, (at + 1) * PART_BYTES),
  );
}

/** Decodes any format that the browser knows. The context resamples it to 8 kHz. */
export async function decode(file: Blob): Promise<{ seconds: number; channels: Float32Array[] }> {
  const audio = await new OfflineAudioContext(1, 1, RATE).decodeAudioData(await file.arrayBuffer());
  return {
    seconds: audio.duration,
    channels: Array.from({ length: audio.numberOfChannels }, (_, at) => audio.getChannelData(at)),
  };
}

export function wav(parts: Uint8Array<ArrayBuffer>[]): Blob {
  const size = parts.reduce((sum, it) => sum + it.length, 0);
  const header = new TextEncoder().encode('RIFF....WAVEfmt ....................data....');
  const view = new DataView(header.buffer);
  // PCM and one channel share a word, as do two bytes a frame and 16 bits a sample.
  const words = { 4: 36 + size, 16: 16, 20: 0x1_0001, 24: RATE, 28: RATE * 2, 32: 0x10_0002, 40: size };
  for (const [at, word] of Object.entries(words)) view.setUint32(Number(at), word, true);
  return new Blob([header, ...parts], { type: 'audio/wav' });
}
