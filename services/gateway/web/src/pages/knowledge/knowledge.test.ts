import { renderToStaticMarkup } from 'react-dom/server';
import { expect, test } from 'vitest';

import { suggestionOf } from './agent/suggestion';
import { elementsOf } from './elements';
import { draftOf, propertiesOf, toggleArchived } from './staff/draft';
import { articleFiles } from './staff/files';

const node = (localName, attributes, text) => ({
  localName,
  getAttribute: (name) => attributes[name],
  childNodes: [{ nodeName: '#text', nodeValue: text }],
});

test.each([
  ['h2', { onclick: 'go()' }, '<h3>&lt;b&gt;</h3>'],
  ['ol', { start: '3' }, '<ol start="3">&lt;b&gt;</ol>'],
  [
    'a',
    { href: 'https://a.example' },
    '<a href="https://a.example" target="_blank" rel="noopener noreferrer">&lt;b&gt;</a>',
  ],
  ['a', { href: 'javascript:go()' }, '&lt;b&gt;'],
  ['a', { href: '/v1/keys' }, '&lt;b&gt;'],
  ['script', {}, '&lt;b&gt;'],
])('%s with %o is rebuilt from the allow-list', (tag, attributes, html) =>
  expect(renderToStaticMarkup(elementsOf({ childNodes: [node(tag, attributes, '<b>')] }))).toBe(html),
);

test('the most specific topic is suggested for, cut between characters', () => {
  expect(suggestionOf({ reason: 'Bill/Refund', message: 'a' })).toEqual({ source: 'reason', query: 'Bill / Refund' });
  expect(suggestionOf({ reason: 'other', message: '🙂'.repeat(2001) }).query).toBe('🙂'.repeat(2000));
  expect(suggestionOf({ message: ' ', queue: 'Sales' }).source).toBe('queue');
  expect(suggestionOf({})).toBeUndefined();
});

test('an import takes visible texts, by their path within the folder', () => {
  const files = ['.kb/b/A.MD', '.kb/a.png', '.kb/._a.md', '.kb/.git/a.txt'].map((it) => ({ webkitRelativePath: it }));
  const paths = articleFiles([...files, { webkitRelativePath: '', name: 'a.htm' }]).map((it) => it.path);
  expect(paths).toEqual(['a.htm', 'b/A.MD']);
});

test('a new version keeps an untouched time, reads a typed one in the zone, and keeps the receipts', () => {
  const [zone, from] = ['Asia/Tokyo', { publishAtMs: '1234', news: { confirmAgain: true } }];
  const made = propertiesOf({ ...draftOf(from, '', zone), expiresAt: '1970-01-01T09:01' }, from, zone);
  expect(made).toMatchObject({ publishAtMs: '1234', expiresAtMs: '60000', news: { confirmAgain: false } });
  expect(draftOf(from, '', zone, 'ARTICLE_STATE_PENDING').news).toEqual({ confirmAgain: true });
  expect(toggleArchived(from)).toEqual({ archived: true, news: { confirmAgain: false } });
});
