/** A script as the operator types it: headings, lists, emphasis and links as in Markdown. Whatever else it holds is text. */

export type Piece =
  string | { kind: 'strong'; of: Piece[] } | { kind: 'em'; of: Piece[] } | { kind: 'link'; to: string; of: Piece[] };

export type Block =
  | { kind: 'heading'; of: Piece[] }
  | { kind: 'text'; of: Piece[] }
  | { kind: 'list'; numbered: boolean; items: Piece[][] };

const HEADING = /^#{1,6}\s+(.*)$/;
const ITEM = /^\s*(?:[-*+]|(\d+)[.)])\s+(.*)$/;
const INLINE = /\*\*(.+?)\*\*(?!\*)|\*([^*\s][^*]*)\*|\[([^\]]+)\]\(([^()\s]+)\)/;
/** Other addresses could run something. */
const SAFE = /^(https?|tel|mailto):/i;

export function blocksOf(text: string): Block[] {
  const blocks: Block[] = [];
  let lines: string[] = [];
  const close = () => {
    if (lines.length > 0) blocks.push({ kind: 'text', of: piecesOf(lines.join('\n')) });
    lines = [];
  };
  for (const line of text.split(/\r?\n/)) {
    const [heading, item] = [HEADING.exec(line), ITEM.exec(line)];
    if (!heading && !item && line.trim()) {
      lines.push(line);
      continue;
    }
    close();
    if (heading) blocks.push({ kind: 'heading', of: piecesOf(heading[1] ?? '') });
    if (!item) continue;
    const [last, numbered] = [blocks.at(-1), item[1] !== undefined];
    const pieces = piecesOf(item[2] ?? '');
    if (last?.kind === 'list' && last.numbered === numbered) last.items.push(pieces);
    else blocks.push({ kind: 'list', numbered, items: [pieces] });
  }
  close();
  return blocks;
}

export function piecesOf(text: string): Piece[] {
  const found = INLINE.exec(text);
  if (!found) return text ? [text] : [];
  const [whole, strong, em, words, to] = found;
  const [before, after] = [text.slice(0, found.index), text.slice(found.index + whole.length)];
  return [...(before ? [before] : []), pieceOf(whole, strong, em, words, to), ...piecesOf(after)];
}

function pieceOf(whole: string, strong?: string, em?: string, words = '', to = ''): Piece {
  if (strong) return { kind: 'strong', of: piecesOf(strong) };
  if (em) return { kind: 'em', of: piecesOf(em) };
  return SAFE.test(to) ? { kind: 'link', to, of: [words] } : whole;
}
