import { Children, type ReactNode } from 'react';

export const wordsOfQuery = (query: string): string[] => query.normalize().match(/[\p{L}\p{N}]+/gu) ?? [];

/** The parts of a text; every second one is a match. */
export function splitAtMatches(text: string, words: string[]): string[] {
  const pattern = words
    .filter(Boolean)
    .map((it) => it.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&'))
    .join('|')
    .replaceAll(/[её]/gi, '[её]');
  return pattern ? text.split(new RegExp(`(${pattern})`, 'i')) : [text];
}

export function Highlighted({ text, words }: { text: string; words: string[] }): ReactNode {
  // oxlint-disable-next-line react/jsx-key -- `toArray` gives each part its place as a key
  return Children.toArray(splitAtMatches(text, words).map((it, index) => (index % 2 === 1 ? <mark>{it}</mark> : it)));
}
