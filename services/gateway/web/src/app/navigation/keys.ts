/** The navigation's keys. They go by position too, so that they work in a Russian layout. */

import { useEffect, useEffectEvent } from 'react';

import { typing } from '../../parts/rowKeys';

/** A number is the index of a group, and `prefix` is the `g` before it. */
export type KeyCommand = 'search' | 'fold' | 'prefix' | number;

export function commandOf(
  { key, code, shiftKey }: Pick<KeyboardEvent, 'key' | 'code' | 'shiftKey'>,
  prefixed: boolean,
): KeyCommand | undefined {
  if (key === '/') return 'search';
  if (shiftKey) return undefined;
  if (code === 'Slash') return 'search';
  if (key === '\\' || code === 'Backslash') return 'fold';
  if (code === 'KeyG') return 'prefix';
  const digit = /^(?:Digit|Numpad)(\d)$/.exec(code)?.[1];
  return prefixed && digit ? (Number(digit) + 9) % 10 : undefined;
}

/** `g` applies to the next key, unless a click comes first. A page does not get a key that the navigation takes. */
export function useNavigationKeys(run: (command: KeyCommand) => void): void {
  const onCommand = useEffectEvent(run);
  useEffect(() => {
    let prefixed = false;
    const onKey = (event: KeyboardEvent) => {
      const modified = event.ctrlKey || event.metaKey || event.altKey;
      const ignored = modified || event.repeat || typing(event) || document.querySelector('[role=dialog], .wall');
      const command = ignored ? undefined : commandOf(event, prefixed);
      prefixed = command === 'prefix';
      if (command === undefined) return;
      event.preventDefault();
      event.stopPropagation();
      onCommand(command);
    };
    const listening = new AbortController();
    const options = { capture: true, signal: listening.signal };
    window.addEventListener('keydown', onKey, options);
    window.addEventListener('pointerdown', () => (prefixed = false), options);
    return () => listening.abort();
  }, []);
}
