/** The parts of an SMS (3GPP TS 23.038 and 23.040), counted while the agent types. */

const GSM_BASIC =
  '@£$¥èéùìòÇ\nØø\rÅåΔ_ΦΓΛΩΠΨΣΘΞÆæßÉ !"#¤%&\'()*+,-./0123456789:;<=>?¡ABCDEFGHIJKLMNOPQRSTUVWXYZÄÖÑÜ§¿abcdefghijklmnopqrstuvwxyzäöñüà';
/** Each takes an escape as well. */
const GSM_EXTENDED = '\f^{}\\[~]|€';

export interface SmsParts {
  count: number;
  /** The room left in the last part. */
  left: number;
}

export function smsParts(text: string): SmsParts {
  const characters = [...text];
  const gsm = characters.every((it) => GSM_BASIC.includes(it) || GSM_EXTENDED.includes(it));
  const widths = characters.map((it) => (gsm && GSM_EXTENDED.includes(it) ? 2 : it.length));
  const [single, part] = gsm ? [160, 153] : [70, 67];
  const total = widths.reduce((sum, it) => sum + it, 0);
  if (total <= single) return { count: 1, left: single - total };
  let [count, left] = [1, part];
  for (const width of widths) {
    // An escape or a surrogate pair is never split.
    if (width > left) [count, left] = [count + 1, part];
    left -= width;
  }
  return { count, left };
}
