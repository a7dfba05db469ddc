import { createCipheriv } from 'node:crypto';
import { gunzipSync } from 'node:zlib';

import { expect, test } from 'vitest';

import { pack } from './packing';

const fileOf = (start, size) => new File([Buffer.alloc(size, 'a').fill(start, 0, start.length, 'latin1')], 'calls');

test.each([
  ['a small text', 'Date', 1_000_000],
  ['a workbook', 'PK\x03\x04', 10_000_000],
  ['an old workbook', '\xD0\xCF\x11\xE0', 2_000_000],
  ['a gzip file', '\x1F\x8B', 2_000_000],
])('%s is sent as it is', async (_, start, size) => {
  const file = fileOf(start, size);
  expect(await pack(file)).toBe(file);
});

test('a large text is sent with gzip, under its own name', async () => {
  const sent = await pack(fileOf('PKW', 11_000_000));
  expect([sent.name, gunzipSync(await sent.bytes()).length]).toEqual(['calls', 11_000_000]);
});

test('a file above a limit is refused', async () => {
  const noise = createCipheriv('aes-128-ctr', Buffer.alloc(16), Buffer.alloc(16)).update(Buffer.alloc(10_000_001));
  expect(await pack(new File([noise], 'noise'))).toBe('tooLarge');
  expect(await pack(fileOf('PK\x03\x04', 10_000_001))).toBe('tooLarge');
  expect(await pack(fileOf('Date', 100_000_001))).toBe('textTooLarge');
});
