import { expect, test, vi } from 'vitest';

vi.stubGlobal('sessionStorage', { getItem: () => null, setItem() {}, removeItem() {} });
vi.stubGlobal('location', new URL('http://127.0.0.1/'));
const { EventText } = await import('./eventText');

const stream = ': hello\n\ndata: {"a":1}\n\nid: 7\ndata: {"b":\ndata: 2}\n\nevent: problem\ndata: {}\n\n';
const events = [
  { kind: 'message', id: '', data: '{"a":1}' },
  { kind: 'message', id: '7', data: '{"b":\n2}' },
  { kind: 'problem', id: '', data: '{}' },
];

test.each([
  ['\\n', stream],
  ['\\r\\n', stream.replaceAll('\n', '\r\n')],
  ['\\r', stream.replaceAll('\n', '\r')],
])('events come out whole wherever a stream with %s is cut', (_, text) => {
  for (let cut = 0; cut <= text.length; cut++) {
    const reader = new EventText();
    // What ends with a bare carriage return is known to be over only when more comes.
    const pieces = [text.slice(0, cut), text.slice(cut), ': more'];
    expect(pieces.flatMap((piece) => reader.take(piece))).toEqual(events);
  }
});

test('letters of several bytes survive a cut, because text is decoded before', () => {
  const reader = new EventText();
  expect([...reader.take('data: Ж'), ...reader.take('анна\n\n')]).toEqual([{ kind: 'message', id: '', data: 'Жанна' }]);
});
