import { useLayoutEffect, type RefObject } from 'react';

const TYPED = 'input, textarea, select, [contenteditable]';

/** Whether a key goes into a field. */
export const typing = ({ target }: KeyboardEvent): boolean =>
  target instanceof Element && target.closest(TYPED) !== null;

/** `j` and `k` go through the links of the rows of a table or a list. */
export function useRowKeys(rows: RefObject<HTMLElement | null>): void {
  useLayoutEffect(() => {
    const go = (event: KeyboardEvent) => {
      const step = event.key === 'j' ? 1 : event.key === 'k' ? -1 : 0;
      if (!step || typing(event) || event.ctrlKey || event.metaKey || event.altKey) return;
      const links = [...(rows.current?.querySelectorAll<HTMLElement>('a[data-row]') ?? [])];
      const here = links.findIndex((link) => link === document.activeElement);
      const next = here < 0 ? links[0] : links[here + step];
      next?.focus();
      next?.scrollIntoView({ block: 'nearest' });
    };
    document.addEventListener('keydown', go);
    return () => document.removeEventListener('keydown', go);
  }, [rows]);
}
