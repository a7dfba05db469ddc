/** The selection in an editable element. */

const lastRanges = new WeakMap<HTMLElement, Range>();

export function select(range: Range): void {
  getSelection()?.removeAllRanges();
  getSelection()?.addRange(range);
}

export function rangeIn(field: HTMLElement): Range | undefined {
  const selection = getSelection();
  const range = selection?.rangeCount ? selection.getRangeAt(0) : undefined;
  return range && field.contains(range.commonAncestorContainer) ? range : undefined;
}

/** Another input takes the selection with the focus. */
export function rememberSelection(field: HTMLElement): void {
  const range = rangeIn(field);
  if (range) lastRanges.set(field, range.cloneRange());
}

/** Focuses the field with its last selection, or with the caret at its end. */
export function refocus(field: HTMLElement): void {
  if (document.activeElement === field) return;
  const range = lastRanges.get(field);
  field.focus({ preventScroll: true });
  if (range) return select(range);
  getSelection()?.selectAllChildren(field);
  getSelection()?.collapseToEnd();
}

/** The text of the caret's node, up to the caret. */
export function textBeforeCaret(field: HTMLElement): string {
  const range = rangeIn(field);
  return range?.endContainer instanceof Text ? range.endContainer.data.slice(0, range.endOffset) : '';
}

/** Where the field has one of these texts, in order. */
export function rangesOf(field: HTMLElement, texts: string[]): Range[] {
  const ranges: Range[] = [];
  const walker = document.createTreeWalker(field, NodeFilter.SHOW_TEXT);
  while (walker.nextNode()) {
    const node = walker.currentNode as Text;
    for (const text of texts) {
      for (let at = node.data.indexOf(text); at >= 0; at = node.data.indexOf(text, at + 1)) {
        const range = new Range();
        range.setStart(node, at);
        range.setEnd(node, at + text.length);
        ranges.push(range);
      }
    }
  }
  return ranges.toSorted((one, other) => one.compareBoundaryPoints(Range.START_TO_START, other));
}
