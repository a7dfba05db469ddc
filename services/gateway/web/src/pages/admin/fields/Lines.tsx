import { useState, type ReactNode } from 'react';

import { textsOf } from '../changes/edits';
import { Labelled, type FieldProps } from './Fields';
import { useBound } from './scope';

/** A list of texts, one a line, so that a text may contain commas. */
export function LinesField({ required, ...props }: FieldProps & { required?: boolean }): ReactNode {
  const bound = useBound(props.k);
  const [draft, setDraft] = useState<string | null>(null);
  const shown = draft ?? textsOf(bound.value).join('\n');
  const change = (text: string) => {
    setDraft(text);
    const lines = text.match(/\S(.*\S)?/g) ?? [];
    bound.set(lines.length > 0 || required ? [...lines] : undefined);
  };
  return (
    <Labelled {...props} bound={bound}>
      {(control) => (
        <textarea
          {...control}
          rows={Math.min(Math.max(shown.split('\n').length, 2), 12)}
          value={shown}
          onChange={({ target }) => change(target.value)}
          onBlur={() => setDraft(null)}
        />
      )}
    </Labelled>
  );
}
