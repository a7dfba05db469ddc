import { useEffect, useState } from 'react';

const keyOf = (name: string) => `trunkline-desk-${name}`;
const stored = (key: string) => JSON.parse(sessionStorage.getItem(key) ?? 'null');

/** State that survives navigation and a reload of this tab. */
export function useTabState<T>(name: string, initial: T): [T, (value: T) => void] {
  const key = keyOf(name);
  const [value, setValue] = useState<T>(() => stored(key) ?? initial);
  useEffect(() => {
    const read = () => setValue(stored(key));
    window.addEventListener(key, read);
    return () => window.removeEventListener(key, read);
  }, [key]);
  const change = (next: T) => {
    sessionStorage.setItem(key, JSON.stringify(next));
    setValue(next);
  };
  return [value, change];
}

/** Reads such state outside a component. */
export const tabState = <T>(name: string): T | null => stored(keyOf(name));

/** Changes such state from outside its component, which need not be mounted. */
export function setTabState(name: string, value: unknown): void {
  sessionStorage.setItem(keyOf(name), JSON.stringify(value));
  window.dispatchEvent(new Event(keyOf(name)));
}
