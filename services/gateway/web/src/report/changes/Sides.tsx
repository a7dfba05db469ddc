/** One value before and after a change, with what differs marked. */

import { useState, type ReactNode } from 'react';

import { useText } from '../../i18n/text';
import { blocksOf, type Block } from '../contacts/script';
import { drawScript, inOrder } from '../scriptText';
import { common, differing } from './align';
import type { Entry, ValueRow } from './compare';

const WORDS = /[\p{L}\p{M}\p{N}]+|\S/gu;
const MARKS = ['del', 'ins'] as const;
/** A longer list runs on instead of taking a line for each entry. */
const LINE_COUNT_MAX = 7;

/** What is folded is not drawn, because a page has up to 100 proposals. */
export function Fold({ title, children }: { title: string; children: ReactNode }): ReactNode {
  const [open, setOpen] = useState(false);
  return (
    <details onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary className="small">{title}</summary>
      {open && children}
    </details>
  );
}

export function Value({ of }: { of: ValueRow }): ReactNode {
  if (of.status === 'changed') return of.text ? <TextChange of={of} /> : <ListChange of={of} />;
  const entries = of.status === 'removed' ? of.before : of.after;
  return of.text ? <Prose of={blocksIn(of, entries)} /> : <List of={entries.map((it) => it.text)} />;
}

function Sides({ of, note }: { of: ReactNode[]; note?: string | false }): ReactNode {
  const t = useText();
  return (
    <div className="sides">
      {inOrder(['changes.before', 'changes.after'] as const, (side, at) => (
        <div>
          <span className="small quiet">{t(side)}</span>
          {of[at] ?? <p className="quiet">{t('changes.empty')}</p>}
        </div>
      ))}
      {note && <p className="small note">{note}</p>}
    </div>
  );
}

function List({ of }: { of: ReactNode[] }): ReactNode {
  return (
    <ul className={`values ${of.length > LINE_COUNT_MAX ? 'many' : ''}`}>
      {inOrder(of, (it) => (
        <li>{it}</li>
      ))}
    </ul>
  );
}

function ListChange({ of: { before, after } }: { of: ValueRow }): ReactNode {
  const t = useText();
  const [old, next] = [before.map((it) => it.raw), after.map((it) => it.raw)];
  const marks = differing(old, next);
  const moved = (raw: string) =>
    [old, next].every((it, side) => it.some((one, at) => one === raw && marks[side]?.[at]));
  const sides = MARKS.map((Mark, side) => {
    const entries = (side ? after : before).map(({ raw, text }, at) =>
      marks[side]?.[at] ? (
        <>
          <Mark>{text}</Mark> {moved(raw) && <span className="status">{t('changes.moved')}</span>}
        </>
      ) : (
        text
      ),
    );
    return entries.length > 0 ? <List key={Mark} of={entries} /> : undefined;
  });
  return <Sides of={sides} note={textIn(before) === textIn(after) && t('changes.alike')} />;
}

const textIn = (entries: Entry[]) => entries.map((it) => it.text).join('\n');

function blocksIn({ text }: ValueRow, entries: Entry[]): Block[] {
  if (text === 'markdown') return blocksOf(textIn(entries));
  return entries.map((it) => ({ kind: 'text', of: [it.text] }));
}

/** A link's address is part of what the client agrees to. */
const withAddress = (text: string, address?: string) => (address && address !== text ? `${text} (${address})` : text);

function Prose({ of }: { of: Block[] }): ReactNode {
  return <div className="prose">{drawScript(of, (text, _, address) => withAddress(text, address))}</div>;
}

/** The paragraphs that differ, side by side, between the folded ones that do not. */
function TextChange({ of }: { of: ValueRow }): ReactNode {
  const t = useText();
  const [before, after] = [blocksIn(of, of.before), blocksIn(of, of.after)];
  const kept = common(
    before.map((it) => JSON.stringify(it)),
    after.map((it) => JSON.stringify(it)),
  );
  if (kept.length === before.length && kept.length === after.length) return <Passage before={before} after={after} />;
  const passages: ({ before: Block[]; after: Block[] } | Block[])[] = [];
  let [from, to] = [0, 0];
  for (const [old, next] of [...kept, [before.length, after.length] as const]) {
    if (old > from || next > to) passages.push({ before: before.slice(from, old), after: after.slice(to, next) });
    const [block, last] = [after[next], passages.at(-1)];
    if (block && Array.isArray(last)) last.push(block);
    else if (block) passages.push([block]);
    [from, to] = [old + 1, next + 1];
  }
  return inOrder(passages, (it) =>
    Array.isArray(it) ? (
      <Fold title={t('changes.unchangedText', { count: it.length })}>
        <Prose of={it} />
      </Fold>
    ) : (
      <Passage {...it} />
    ),
  );
}

function Passage({ before, after }: { before: Block[]; after: Block[] }): ReactNode {
  const t = useText();
  const marks = differing(wordsIn(before), wordsIn(after));
  const sides = MARKS.map((Mark, side) => {
    const blocks = side ? after : before;
    return blocks.length > 0 ? marked(blocks, marks[side] ?? [], Mark) : undefined;
  });
  const layout = JSON.stringify(before) !== JSON.stringify(after);
  return <Sides of={sides} note={!marks.flat().includes(true) && t(layout ? 'changes.layout' : 'changes.alike')} />;
}

/** Each word with its style, so that a word that becomes bold counts as changed. */
function wordsIn(blocks: Block[]): string[] {
  const words: string[] = [];
  drawScript(blocks, (text, style, address) => {
    for (const [word] of withAddress(text, address).matchAll(WORDS)) words.push(`${style} ${word}`);
    return null;
  });
  return words;
}

/** `marks` has an entry for each of `wordsIn(blocks)`. Neighbouring words share a mark. */
function marked(blocks: Block[], marks: boolean[], Mark: 'del' | 'ins'): ReactNode {
  let nth = 0;
  const run = (own: string, _: string, address?: string) => {
    const text = withAddress(own, address);
    // Unmarked and marked stretches alternate between these offsets.
    const cuts = [0];
    let joined = false;
    for (const { 0: word, index } of text.matchAll(WORDS)) {
      const mark = marks[nth++] === true;
      if (mark && joined) cuts[cuts.length - 1] = index + word.length;
      else if (mark) cuts.push(index, index + word.length);
      joined = mark;
    }
    return inOrder(cuts, (cut, at) => {
      const stretch = text.slice(cut, cuts[at + 1]);
      return at % 2 ? <Mark>{stretch}</Mark> : stretch;
    });
  };
  return <div className="prose">{drawScript(blocks, run)}</div>;
}
