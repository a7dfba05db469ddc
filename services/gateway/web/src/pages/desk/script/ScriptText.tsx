import { Children, type ReactNode } from 'react';

import { blocksOf, type Block, type Piece } from '../../../report/contacts/script';
import { fill, type Values } from './placeholders';

/** The text of a script. Placeholders are filled after its structure is read, so that a value stays text. */
export function ScriptText({ of, values }: { of: string; values: Values }): ReactNode {
  return inOrder(blocksOf(of), (block) => <Shown of={block} values={values} />);
}

/** Parts of a text have no other identity than their place, which React gives them here. */
const inOrder = <T,>(of: T[], draw: (it: T) => ReactNode): ReactNode => Children.toArray(of.map((it) => draw(it)));

function Shown({ of, values }: { of: Block; values: Values }): ReactNode {
  const piece = (it: Piece) => drawn(it, values);
  if (of.kind === 'heading') return <h3>{inOrder(of.of, piece)}</h3>;
  if (of.kind === 'text') return <p>{inOrder(of.of, piece)}</p>;
  const items = inOrder(of.items, (it) => <li>{inOrder(it, piece)}</li>);
  return of.numbered ? <ol>{items}</ol> : <ul>{items}</ul>;
}

function drawn(of: Piece, values: Values): ReactNode {
  if (typeof of === 'string') return fill(of, values);
  const inner = inOrder(of.of, (it) => drawn(it, values));
  if (of.kind === 'strong') return <b>{inner}</b>;
  if (of.kind === 'em') return <em>{inner}</em>;
  return (
    <a href={of.to} target="_blank" rel="noreferrer">
      {inner}
    </a>
  );
}
