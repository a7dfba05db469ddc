/**
 * The formatting that an agent's e-mail may have. The browser's parser is not used: it reports each inline style of pasted HTML as
 * a breach of the content policy.
 */

export type RichTag = 'b' | 'i' | 'u' | 'ul' | 'ol' | 'li' | 'p' | 'div' | 'br' | 'a';
export type RichNode = string | { tag: RichTag; href?: string; children: RichNode[] };

const TOKEN =
  /<!--.*?(?:-->|$)|<(script|style|title|textarea|template|svg)(?=[\s>]).*?(?:<\/\1\s*>|$)|<[!?][^>]*>?|<(\/?)([a-z][^\s/>]*)((?:=\s*"[^"]*"|=\s*'[^']*'|[^>])*)>?|([^<]+|<)/gis;
const ATTRIBUTE = /([^\s=]+)(?:\s*=\s*(?:"([^"]*)"|'([^']*)'|(\S*)))?/g;
const ENTITIES: Record<string, string> = { '&amp;': '&', '&lt;': '<', '&gt;': '>', '&quot;': '"', '&nbsp;': '\u00a0' };
/** Deeper tags are dropped, and their text stays. */
const DEPTH_MAX = 30;

/** Whether a link may lead there. */
export const isLinkTarget = (href: string): boolean => /^(https?:\/\/|mailto:)\S+$/i.test(href);

// An entity holds no markup, so the browser may look it up.
const decode = (text: string): string =>
  text.replace(
    /&#?\w+;/g,
    (it) => ENTITIES[it] ?? new DOMParser().parseFromString(`.${it}`, 'text/html').body.textContent.slice(1),
  );

function attributeOf(attributes: string, name: string): string {
  const found = [...attributes.matchAll(ATTRIBUTE)].find((it) => it[1]?.toLowerCase() === name);
  return decode(found?.slice(2).join('') ?? '').trim();
}

function elementOf(name: string, attributes: string): Exclude<RichNode, string> | undefined {
  if (name === 'a') {
    const href = attributeOf(attributes, 'href');
    return isLinkTarget(href) ? { tag: 'a', href, children: [] } : undefined;
  }
  // Google Docs wraps all that is copied in such a `b`.
  if (name === 'b' && /font-weight:\s*normal/.test(attributes)) return undefined;
  const tag = name
    .replace(/^strong$/, 'b')
    .replace(/^em$/, 'i')
    .replace(/^(h\d|tr|blockquote|pre|d[dt])$/, 'div');
  return /^([biup]|[uo]l|li|div|br)$/.test(tag) ? { tag: tag as RichTag, children: [] } : undefined;
}

/** Reduces any HTML to text and the allowed tags, without attributes but a link's address. */
export function parseRichText(html: string): RichNode[] {
  const root = { name: '', children: [] as RichNode[] };
  const open = [root];
  for (const [, , closing, tagName = '', attributes = '', text] of html.matchAll(TOKEN)) {
    const name = tagName.toLowerCase();
    // These two need no end tag.
    if (!closing && /^(li|p)$/.test(name) && open.at(-1)?.name === name) open.pop();
    const { children } = open.at(-1) ?? root;
    if (text) children.push(decode(text.replace(/[ \t\r\n]+/g, ' ')));
    else if (closing) {
      const index = open.findLastIndex((it) => it.name === name);
      if (index > 0) open.length = index;
      else if (name === 'td' || name === 'th') children.push(' ');
    } else {
      const element = open.length <= DEPTH_MAX && elementOf(name, attributes);
      if (element) children.push(element);
      if (element && name !== 'br') open.push({ name, children: element.children });
    }
  }
  return root.children;
}
