import { expect, test } from 'vitest';

import { marksOf, waveformOf } from './waveform';

const bytes = (text) => [...new TextEncoder().encode(text)];
const chunk = (name, content) => [...bytes(name), content.length, 0, 0, 0, ...content];
/** Four frames a second. */
const wav = (format, samples) =>
  new Uint8Array([...bytes('RIFF0000WAVE'), ...chunk('fmt ', [format, 0, 2, 0, 4, 0, 0, 0]), ...chunk('data', samples)])
    .buffer;

test('each channel has its own peaks, whatever their sign', () => {
  const [silent, loudest, loudestNegative] = [0xff, 0x80, 0x00];
  const file = wav(7, [loudest, silent, silent, silent, silent, silent, silent, loudestNegative]);
  expect(waveformOf(file, 2)).toEqual({
    durationMs: 1000,
    channels: [
      [1, 0],
      [0, 1],
    ],
  });
});

test('another format, an empty recording and a cut header have no waveform', () => {
  const files = [wav(1, [1, 2, 3, 4]), wav(7, []), wav(7, [1, 2]).slice(0, 22), new ArrayBuffer(0)];
  expect(files.map((file) => waveformOf(file, 2))).toEqual([null, null, null, null]);
});

const fact = (name, at) => ({ eventId: name, name, occurredAtMs: String(at) });

test('marks count from the start of their recording and end with it', () => {
  const start = fact('RecordingStarted', 5000);
  const facts = [
    fact('LegHeld', 1000),
    fact('LegRetrieved', 2000),
    start,
    fact('LegHeld', 6000),
    fact('ContactTransferred', 8000),
    fact('RecordingPaused', 9000),
    fact('LegHeld', 20_000),
  ];
  expect(marksOf(facts, start, 10_000).map((it) => [it.kind, it.fromMs, it.toMs])).toEqual([
    ['hold', 1000, 3000],
    ['transfer', 3000, 3000],
    ['pause', 4000, 10_000],
  ]);
});
