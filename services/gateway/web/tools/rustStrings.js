// Extracts the string literals of Rust source, as xgettext does for C.

const TOKEN =
  /\/\/.*|\/\*[^]*?\*\/|\bb?r(#*)"(?<raw>[^]*?)"\1|"(?<quoted>(?:[^"\\]|\\[^])*)"|'(?:[^'\\]|\\.[^']*)'|(?<test>#\[(?:cfg\(test\)|test)\])|(?<callee>\b(?:self\.)?[\w:]+!?|#!?|) ?[([{]|[)\]};]/gu;

/** What these calls say goes to a log or to a developer. */
const UNSHOWN_CALL =
  /(^|::)(expect|(\w*assert\w*|panic|unreachable|trace|debug|info|warn|error|\w*span|e?println|parts)!|with_description|Status::(internal|data_loss))$/;

const ESCAPES = { n: '\n', r: '\r', t: '\t' };

/** @param {string} text */
const unescaped = (text) =>
  text.replaceAll(/\\(?:\n\s*|u\{(\w+)\}|(.))/g, (_, code, char = '') =>
    code ? String.fromCodePoint(Number.parseInt(code, 16)) : (ESCAPES[char] ?? char),
  );

/**
 * Numbers the arguments of a format string, so that renaming a variable changes no key.
 * @param {string} format
 */
function numbered(format) {
  let count = 0;
  return format.replaceAll(/\{\{|\}\}|\{[\w.]*(?::[^{}]*)?\}/g, (it) =>
    /^(\{\{|\}\})$/.test(it) ? it[0] : `{${count++}}`,
  );
}

/**
 * The literals outside tests, comments, logs, assertions and attributes, and those of thiserror's `#[error]`.
 * @param {string} source
 * @returns {{ text: string, offset: number }[]}
 */
export function rustStrings(source) {
  const found = [];
  const calls = [];
  /** The depth of the test item that is being skipped. */
  let testDepth = -1;
  for (const { 0: token, groups, index: offset } of source.matchAll(TOKEN)) {
    const text = groups.raw ?? (groups.quoted && unescaped(groups.quoted));
    if (groups.test && testDepth < 0) testDepth = calls.length;
    else if (groups.callee !== undefined) calls.push(groups.callee);
    else if (/^[)\]};]$/.test(token)) {
      if (token !== ';') calls.pop();
      if (calls.length < testDepth || (calls.length === testDepth && /[};]/.test(token))) testDepth = -1;
    } else if (text && testDepth < 0) {
      const unshown = calls.some((it, at) => UNSHOWN_CALL.test(it) || (it[0] === '#' && calls[at + 1] !== 'error'));
      if (!unshown) found.push({ text: numbered(text), offset });
    }
  }
  return found;
}
