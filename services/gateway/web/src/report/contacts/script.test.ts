import { expect, test } from 'vitest';

import { blocksOf, piecesOf } from './script';

test('headings, paragraphs and lists', () => {
  expect(blocksOf('# Hello\nSay your name.\nAsk for theirs.\n\n- one\n- two\n\n1. first\n2) second')).toEqual([
    { kind: 'heading', of: ['Hello'] },
    { kind: 'text', of: ['Say your name.\nAsk for theirs.'] },
    { kind: 'list', numbered: false, items: [['one'], ['two']] },
    { kind: 'list', numbered: true, items: [['first'], ['second']] },
  ]);
  expect(blocksOf('')).toEqual([]);
});

test('emphasis and links within a line', () => {
  expect(piecesOf('Ask **for the *number***, see [prices](https://a.example/p?q=1) now')).toEqual([
    'Ask ',
    { kind: 'strong', of: ['for the ', { kind: 'em', of: ['number'] }] },
    ', see ',
    { kind: 'link', to: 'https://a.example/p?q=1', of: ['prices'] },
    ' now',
  ]);
});

test.each(['<img src=x onerror=alert(1)>', '[x](javascript:alert(1))', '[x](data:text/html,a)', '2 * 3 * 4', '**'])(
  '%s stays text',
  (text) => expect(piecesOf(text).join('')).toBe(text),
);
