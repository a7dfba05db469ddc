import type { ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { wordOf } from '../../../report/exportText';

/** A choice among words of the export interface. */
export function Words(props: {
  name: string;
  title: string;
  of: readonly string[];
  pick?: (word: string) => void;
}): ReactNode {
  const t = useText();
  return (
    <label>
      {props.title}
      <select name={props.name} onChange={(event) => props.pick?.(event.target.value)}>
        {props.of.map((it) => (
          <option key={it} value={it}>
            {wordOf(t, it)}
          </option>
        ))}
      </select>
    </label>
  );
}
