import type { ReactNode } from 'react';

export type Option = readonly [value: string, text: string];

export function Options({ of }: { of: readonly Option[] }): ReactNode {
  return of.map(([value, text]) => (
    <option key={value} value={value}>
      {text}
    </option>
  ));
}
