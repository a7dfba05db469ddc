/** The default of Windows and macOS. */
const DOUBLE_CLICK_MS = 500;

/** Detects the second half of a double click, for a button whose meaning the first half changes. */
export class DoubleClickGuard {
  private acceptedAt = -Infinity;

  /** `detail` counts the clicks of a mouse. Taps and keys are not counted, so the time decides too. */
  accepts({ detail, timeStamp }: Pick<MouseEvent, 'detail' | 'timeStamp'>): boolean {
    if (detail > 1 || timeStamp - this.acceptedAt < DOUBLE_CLICK_MS) return false;
    this.acceptedAt = timeStamp;
    return true;
  }
}
