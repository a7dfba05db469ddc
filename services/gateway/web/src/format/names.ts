/** Telephone numbers for display. */

/** Country codes of one and two digits; all others have three (ITU-T E.164, list of 2016). */
const SHORT_CODE = /^(1|7|2[07]|3[0-469]|4[013-9]|5[1-8]|6[0-6]|8[1246]|9[0-58])/;

function parts(number: string): [string, string] | null {
  const digits = /^\+(\d{7,15})$/.exec(number)?.[1];
  if (!digits) return null;
  const code = SHORT_CODE.exec(digits)?.[0] ?? digits.slice(0, 3);
  return [code, digits.slice(code.length)];
}

/**
 * `+74951234567` as “+7 495 123 4567”. Area codes have a fixed length only in zones 1 and 7; elsewhere groups would suggest a
 * wrong one, so only the country code is set apart. What is no E.164 number stays as it is.
 */
export function phone(number: string): string {
  const split = parts(number);
  if (!split) return number;
  const [code, national] = split;
  return `+${code} ${code.length === 1 ? national.replace(/^(\d{3})(\d{3})(?=\d{4}$)/, '$1 $2 ') : national}`;
}

/** Enough to tell callers apart in a list without showing whom to call: “+49 171 39 ··· 07”. */
export function maskedPhone(number: string): string {
  const split = parts(number);
  return split ? `+${split[0]} ${split[1].slice(0, 3)} ${split[1].slice(3, 5)} ··· ${split[1].slice(-2)}` : number;
}
