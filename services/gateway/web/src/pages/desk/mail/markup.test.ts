import { expect, test } from 'vitest';

import { parseRichText } from '../../../report/threads/richText';
import { htmlOfText, isFormatted, toHtml, toText } from './markup';

test.each([
  ['<STRONG class="x" onclick="go()">a</STRONG><em style="color:red">b</em>', '<b>a</b><i>b</i>'],
  ['<script>a<b>c</script><style>p{}</style><!-- <b> --><img src=x onerror="a>b">d', 'd'],
  ['<a title="href=x" href="https://x.example/?a=1&amp;b">a</a>', '<a href="https://x.example/?a=1&amp;b">a</a>'],
  [`<a href='mailto:"a"@x.example'>a</a>`, '<a href="mailto:&quot;a&quot;@x.example">a</a>'],
  ['<a href="javascript:go()">a</a><a href="/v1/keys">b</a><a href="data:text/html,c">c</a>', 'abc'],
  ['1 < 2 &amp; &lt;b&gt;', '1 &lt; 2 &amp; &lt;b&gt;'],
  ['<ul><li>a<li><u>b</ul></i>c<b', '<ul><li>a</li><li><u>b</u></li></ul>c<b></b>'],
  ['<h1>a</h1><table><tr><td>b</td><td>c</td></tr></table>', '<div>a</div><div>b c </div>'],
  ['<b style="font-weight:normal"><span>a</span></b>', 'a'],
])('%s is reduced to the allowed tags', (html, reduced) => expect(toHtml(parseRichText(html))).toBe(reduced));

test('deep nesting keeps its text', () => expect(toText(parseRichText(`${'<div>'.repeat(50_000)}a`))).toBe('a'));

test.each([
  ['a<div><br></div><div>b&nbsp; c<br></div>', 'a\n\nb  c', false],
  ['<p>a</p>\n<p>b</p><b><br></b>', 'a\n\nb', false],
  ['a <b>b</b><ol><li>c</li><li>d</li></ol><ul><li>e</li></ul>', 'a b\n1. c\n2. d\n- e', true],
])('%j has a plain text', (html, text, formatted) => {
  expect([toText(parseRichText(html)), isFormatted(parseRichText(html))]).toEqual([text, formatted]);
});

test('plain text stays text', () => {
  const text = '<b>a</b> &amp;\n\n  b   c';
  expect(toText(parseRichText(htmlOfText(text)))).toBe(text);
});
