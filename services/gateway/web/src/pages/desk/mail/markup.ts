/** Writes formatted text as HTML and as plain text. */

import type { RichNode } from '../../../report/threads/richText';

const BLOCK = /^(p|div|li|[uo]l)$/;
const ESCAPES: Record<string, string> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' };

const escape = (text: string): string => text.replace(/[&<>"]/g, (it) => ESCAPES[it] ?? it);

export const toHtml = (nodes: RichNode[]): string =>
  nodes
    .map((it) => {
      if (typeof it === 'string') return escape(it);
      const start = `<${it.tag}${it.href ? ` href="${escape(it.href)}"` : ''}>`;
      return it.tag === 'br' ? start : `${start}${toHtml(it.children)}</${it.tag}>`;
    })
    .join('');

/** Plain text as HTML that shows its lines and its runs of spaces. */
export const htmlOfText = (text: string): string =>
  escape(text)
    .replace(/^ | (?= )/gm, '\u00a0')
    .replace(/\r?\n/g, '<br>');

/** The lines that a browser shows. */
export function toText(nodes: RichNode[]): string {
  const lines: string[] = [];
  let [line, marker] = ['', ''];
  const endLine = (evenEmpty = false) => {
    if (!line && !evenEmpty) return;
    lines.push((marker + line.replaceAll('\u00a0', ' ')).trimEnd());
    line = marker = '';
  };
  const walk = (children: RichNode[], parent = '') => {
    let count = 0;
    for (const it of children) {
      if (typeof it === 'string') line += line && !line.endsWith(' ') ? it : it.replace(/^ /, '');
      else if (it.tag === 'br') endLine(true);
      else if (!BLOCK.test(it.tag)) walk(it.children);
      else {
        endLine();
        if (it.tag === 'li') marker = parent === 'ol' ? `${++count}. ` : '- ';
        if (it.tag === 'p' && !marker && lines.at(-1)) lines.push('');
        walk(it.children, it.tag);
        endLine();
        if (it.tag === 'p' && parent !== 'li' && lines.at(-1)) lines.push('');
      }
    }
  };
  walk(nodes);
  endLine();
  return lines.join('\n').trimEnd();
}

/** Whether plain text would lose anything. */
export const isFormatted = (nodes: RichNode[]): boolean =>
  nodes.some(
    (it) =>
      typeof it !== 'string' && (/^(p|div)$/.test(it.tag) ? isFormatted(it.children) : toText(it.children) !== ''),
  );
