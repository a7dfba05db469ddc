import { useState } from 'react';

/** State that survives navigation and a reload of this tab. */
export function useTabState<T>(name: string, initial: T): [T, (value: T) => void] {
  const key = `trunkline-desk-${name}`;
  const [value, setValue] = useState<T>(() => JSON.parse(sessionStorage.getItem(key) ?? 'null') ?? initial);
  const change = (next: T) => {
    sessionStorage.setItem(key, JSON.stringify(next));
    setValue(next);
  };
  return [value, change];
}
