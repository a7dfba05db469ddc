import { Children, type ReactNode } from 'react';

import type { AtDesk } from '../../../api/desk/desk';
import { useText } from '../../../i18n/text';
import { blocksOf, type Block, type Piece } from '../../../report/contacts/script';

/** What to say and ask, as the client wants it. The first is open, unless they are `folded` to leave room. */
export function Scripts({ of, folded }: { of: AtDesk['scripts']; folded?: boolean }): ReactNode {
  const t = useText();
  return (
    <section className="scripts" aria-label={t('desk.script')}>
      {of.map((script, index) => (
        <details key={script.title} open={index === 0 && !folded}>
          <summary>{script.title}</summary>
          {inOrder(blocksOf(script.text), (block) => (
            <Shown of={block} />
          ))}
        </details>
      ))}
    </section>
  );
}

/** Parts of a text have no other identity than their place, which React gives them here. */
const inOrder = <T,>(of: T[], draw: (it: T) => ReactNode): ReactNode => Children.toArray(of.map((it) => draw(it)));

function Shown({ of }: { of: Block }): ReactNode {
  if (of.kind === 'heading') return <h3>{inOrder(of.of, piece)}</h3>;
  if (of.kind === 'text') return <p>{inOrder(of.of, piece)}</p>;
  const items = inOrder(of.items, (it) => <li>{inOrder(it, piece)}</li>);
  return of.numbered ? <ol>{items}</ol> : <ul>{items}</ul>;
}

function piece(of: Piece): ReactNode {
  if (typeof of === 'string') return of;
  const inner = inOrder(of.of, piece);
  if (of.kind === 'strong') return <b>{inner}</b>;
  if (of.kind === 'em') return <em>{inner}</em>;
  return (
    <a href={of.to} target="_blank" rel="noreferrer">
      {inner}
    </a>
  );
}
