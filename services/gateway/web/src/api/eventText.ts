/** The text of server-sent events (WHATWG HTML, section 9.2). */

export interface StreamEvent {
  /** `message` unless the gateway names it. */
  kind: string;
  /** From where to go on; empty while more of the same instant follow. */
  id: string;
  data: string;
}

/** Collects text into whole events. What is not finished yet waits for the next piece. */
export class EventText {
  private rest = '';

  take(piece: string): StreamEvent[] {
    // A piece may end between the two characters of one line's end.
    const text = (this.rest + piece).replace(/\r\n/g, '\n').replace(/\r(?!$)/g, '\n');
    const blocks = text.split('\n\n');
    this.rest = blocks.pop() ?? '';
    return blocks.map(eventOf).filter((event) => event !== null);
  }
}

function eventOf(block: string): StreamEvent | null {
  const event: StreamEvent = { kind: 'message', id: '', data: '' };
  const data: string[] = [];
  for (const line of block.split('\n')) {
    const colon = line.indexOf(':');
    if (colon <= 0) continue;
    const value = line.slice(colon + 1).replace(/^ /, '');
    const field = line.slice(0, colon);
    if (field === 'data') data.push(value);
    if (field === 'id') event.id = value;
    if (field === 'event') event.kind = value;
  }
  event.data = data.join('\n');
  return data.length > 0 ? event : null;
}
