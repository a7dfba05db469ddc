/** Rebuilds an article from an allow-list, so that the page does not depend on the server's sanitiser. */

import { createElement, type ReactNode } from 'react';

const TABLE_PARTS = new Set(['table', 'thead', 'tbody', 'tr']);
const PLAIN = new Set([...TABLE_PARTS, ...'p ul li blockquote pre code em strong del th td'.split(' ')]);
const LINK_TARGET = /^(https?:\/\/|mailto:|tel:)/i;

export function elementsOf(parent: Element): ReactNode[] {
  return Array.from(parent.childNodes, (node, key) => {
    if (node.nodeName === '#text') return TABLE_PARTS.has(parent.localName) ? null : node.nodeValue;
    if (node.nodeName === '#comment') return null;
    const element = node as Element;
    const [tag, children] = [element.localName, elementsOf(element)];
    if (tag === 'br' || tag === 'hr') return createElement(tag, { key });
    if (tag === 'ol') return createElement(tag, { key, start: element.getAttribute('start') }, children);
    // The article stands below a heading of the second level.
    if (/^h[2-4]$/.test(tag)) return createElement(`h${Number(tag[1]) + 1}`, { key }, children);
    const href = element.getAttribute('href') ?? '';
    if (tag === 'a' && LINK_TARGET.test(href))
      return createElement(tag, { key, href, target: '_blank', rel: 'noopener noreferrer' }, children);
    return PLAIN.has(tag) ? createElement(tag, { key }, children) : children;
  });
}
