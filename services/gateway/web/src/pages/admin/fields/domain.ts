/** Browsers send an origin in Punycode, so it is stored that way, and decoded for display. */

/** Decodes a label without its `xn--` (RFC 3492, section 6.2). */
function decode(label: string): string {
  const split = label.lastIndexOf('-');
  const letters = label.split('', Math.max(split, 0));
  let [code, place, bias, damp, delta, weight, k] = [128, 0, 72, 700, 0, 1, 36];
  for (const character of label.slice(split + 1)) {
    const digit = (Number.parseInt(character, 36) + 26) % 36;
    const threshold = Math.min(Math.max(k - bias, 1), 26);
    [delta, weight, k] = [delta + digit * weight, weight * (36 - threshold), k + 36];
    if (digit >= threshold) continue;
    const count = letters.length + 1;
    code += Math.floor((place + delta) / count);
    place = (place + delta) % count;
    letters.splice(place++, 0, String.fromCharCode(Math.min(code, 0xffff)));
    delta = Math.floor(delta / damp);
    delta += Math.floor(delta / count);
    for (bias = 0; delta > 455; bias += 36) delta = Math.floor(delta / 35);
    bias += Math.floor((36 * delta) / (delta + 38));
    [damp, delta, weight, k] = [2, 0, 1, 36];
  }
  return k === 36 ? letters.join('') : '';
}

/** Shows Russian labels in Cyrillic. Others stay encoded, since a mix of scripts can imitate another domain. */
export const readableOrigin = (origin: string): string =>
  origin.replaceAll(/\bxn--([a-z\d-]+)/g, (whole, label: string) => /^[а-яё\d-]+$/.exec(decode(label))?.[0] ?? whole);

/** Encodes the labels of a typed origin, and leaves its faults for the server to report. */
export const encodedOrigin = (typed: string): string =>
  typed.replaceAll(/[^./:]+/g, (label) =>
    /[^ -~]/.test(label) && URL.canParse(`https://${label}`) ? new URL(`https://${label}`).host : label,
  );
