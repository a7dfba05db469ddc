/** The server masks a card number only when it is whole, so no draft is saved while one may be half typed. */

/** How long after the last key such a draft is saved all the same. A caller reads a number with pauses. */
export const NUMBER_PAUSE_MS = 10_000;
/** PCI DSS allows the first eight digits to stay. */
const KEPT_DIGIT_COUNT = 8;

/** No card number begins with `+` or 0, as telephone numbers do. */
export function endsInLongNumber(text = ''): boolean {
  const number = /[+\d][\d\s.-]*$/.exec(text)?.[0] ?? '';
  return /^[1-9]/.test(number) && number.replaceAll(/\D/g, '').length > KEPT_DIGIT_COUNT;
}
