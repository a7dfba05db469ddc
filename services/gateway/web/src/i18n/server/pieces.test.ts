import { expect, test } from 'vitest';

import { piecesOf } from './pieces';

const marked = (message) =>
  piecesOf(message)
    .map(({ kind, text }) => (kind === 'words' ? text : `${kind}(${text})`))
    .join('');

test.each([
  ['run `trunkline apply` first', 'run code(trunkline apply) first'],
  ['agt_no-3 answers before 2026-05-01T10:00:00.250Z', 'id(agt_no-3) answers before instant(2026-05-01T10:00:00.250Z)'],
  ['offer_timeout of que_a.', 'code(offer_timeout) of id(que_a).'],
  ['договор ctr_a/2, предложение ofr_…h38x', 'договор id(ctr_a/2), предложение code(ofr_…h38x)'],
  ['`que_a` or «que_b» is taken', 'code(que_a) or «code(que_b)» is taken'],
])('%s', (message, expected) => {
  expect(marked(message)).toBe(expected);
});

test.each(['cmp_aurora.csv', 'agt_anna@example.org', 'http://crm/que_a', 'as 2026-05-01T10:00:00Z', 'one ` alone'])(
  '%s stays as it is',
  (message) => {
    expect(marked(message)).toBe(message);
  },
);
