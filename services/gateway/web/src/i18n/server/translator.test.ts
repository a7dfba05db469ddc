import { expect, test } from 'vitest';

import { translator } from './translator';

const translate = translator({
  'expected {0}': 'ожидается {0*}',
  'expected at most {0} files': 'не более {0} {0|файла|файлов|файлов}',
  '{0} rows': '{0} {0|строка|строки|строк}',
  '`{0}` is not a state: {1}': '«{0}» — не состояние: {1*}',
  'offered to {0}': 'предложено: {0}',
  ', by a supervisor': ', супервизором',
  'could not send: {0}': 'не удалось отправить: {0*}',
  '{0} of {1}': '{0} из {1}',
  'reason: {0}': 'причина: {0=}',
  closed: 'закрыто',
  'first name': null,
});

test.each([
  ['the most specific entry wins', 'expected at most 21 files', 'не более 21 файла'],
  ['a noun agrees with its number', '1 rows; 22 rows; 1,011 rows', '1 строка; 22 строки; 1,011 строк'],
  ['a value stays', '`closed` is not a state: expected closed', '«closed» — не состояние: ожидается закрыто'],
  ['a value is not split', '`a, closed, b` is not a state: closed', '«a, closed, b» — не состояние: закрыто'],
  ['a value is no template', 'offered to {0} $& <b>', 'предложено: {0} $& <b>'],
  ['free text is not split', 'reason: late, closed; closed', 'причина: late, closed; закрыто'],
  ['a duration has Russian units', 'expected 1h30m', 'ожидается 1 ч 30 мин'],
  ['a place stays', 'queues[2].name: expected closed', 'queues[2].name: ожидается закрыто'],
  ['an appended part is found', 'offered to Anna, by a supervisor', 'предложено: Anna, супервизором'],
  ['an unknown sentence has no appended part', 'it was sent, by a supervisor', 'it was sent, by a supervisor'],
  ['a short entry fits numbers', '3 of 5', '3 из 5'],
  ["a provider's words stay", 'could not send: ran out of disk space', 'не удалось отправить: ran out of disk space'],
  ['an entry without a translation is none', 'first name', 'first name'],
  ['an empty message stays', '', ''],
])('%s', (_, message, expected) => {
  expect(translate(message)).toBe(expected);
});

const repeated = (part) => Array.from({ length: 400 }, () => part).join('; ');

test('a message of hundreds of parts is translated whole', () => {
  expect(translate(repeated('expected closed'))).toBe(repeated('ожидается закрыто'));
});
