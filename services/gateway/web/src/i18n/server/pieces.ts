/** Finds what is not words in a message of the server. */

export interface Piece {
  kind: 'words' | 'code' | 'id' | 'instant';
  text: string;
  /** Where it begins in the message. */
  index: number;
}

const BACKTICKED = /`([^`]*)`/;
/** As the server writes a `Timestamp`. An example of what to type has no milliseconds. */
const INSTANT = /(\d{4}-\d\d-\d\dT[\d:]{8}\.\d{3}Z)/;
/** A word with an underscore, unless it is part of an address or a file name. */
const KEY = /(?<![\w@./-])[a-z]+_[\w…-]+(?:\/\d+)?(?![\w@/…-]|\.\w)/;
const TOKEN = new RegExp([BACKTICKED, INSTANT, KEY].map((it) => it.source).join('|'), 'g');
const ID = /^[a-z]{3}_[a-z\d/-]+$/;

export function piecesOf(message: string): Piece[] {
  const pieces: Piece[] = [];
  let from = 0;
  for (const { 0: text, 1: backticked, 2: instant, index } of message.matchAll(TOKEN)) {
    // A quoted id is what the user typed: the message is about its spelling.
    const named = ID.test(text) && !/["«“]/.test(message.charAt(index - 1));
    pieces.push(
      { kind: 'words', text: message.slice(from, index), index: from },
      { kind: instant ? 'instant' : named ? 'id' : 'code', text: backticked ?? text, index },
    );
    from = index + text.length;
  }
  pieces.push({ kind: 'words', text: message.slice(from), index: from });
  return pieces.filter((it) => it.text);
}
