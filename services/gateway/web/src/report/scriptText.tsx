import { Fragment, type ReactNode } from 'react';

import type { Block, Piece } from './contacts/script';

/** Draws a run of text. `style` names the block and the emphasis around it, and `address` is that of its link. */
export type DrawRun = (text: string, style: string, address?: string) => ReactNode;

/** The blocks of a script as agents see them. `run` is called once for each run of text, in reading order. */
export function drawScript(blocks: Block[], run: DrawRun): ReactNode {
  return inOrder(blocks, (block) => {
    if (block.kind === 'heading') return <h3>{drawn(block.of, run, 'heading')}</h3>;
    if (block.kind === 'text') return <p>{drawn(block.of, run, 'text')}</p>;
    const items = inOrder(block.items, (it) => <li>{drawn(it, run, block.numbered ? 'numbered' : 'list')}</li>);
    return block.numbered ? <ol>{items}</ol> : <ul>{items}</ul>;
  });
}

/** Parts of a text have no other identity than their place. */
export const inOrder = <T,>(of: readonly T[], draw: (it: T, at: number) => ReactNode): ReactNode =>
  // oxlint-disable-next-line react/no-array-index-key
  of.map((it, at) => <Fragment key={at}>{draw(it, at)}</Fragment>);

function drawn(pieces: Piece[], run: DrawRun, style: string, address?: string): ReactNode {
  return inOrder(pieces, (it) => {
    if (typeof it === 'string') return run(it, style, address);
    const inner = drawn(it.of, run, `${style} ${it.kind}`, it.kind === 'link' ? it.to : undefined);
    if (it.kind === 'strong') return <b>{inner}</b>;
    if (it.kind === 'em') return <em>{inner}</em>;
    return (
      <a href={it.to} target="_blank" rel="noreferrer">
        {inner}
      </a>
    );
  });
}
