import { createElement, useMemo, type ReactNode } from 'react';

import { parseRichText, type RichNode } from './richText';

function render(node: RichNode): ReactNode {
  if (typeof node === 'string') return node;
  const { tag, href, children } = node;
  return createElement(tag, href ? { href, target: '_blank', rel: 'noreferrer' } : null, ...children.map(render));
}

/** The HTML of an agent's e-mail, reduced to the allowed tags. */
export function FormattedText({ html }: { html: string }): ReactNode {
  const content = useMemo(() => render({ tag: 'div', children: parseRichText(html) }), [html]);
  return (
    <div className="rich-text" dir="auto">
      {content}
    </div>
  );
}
