import { useImperativeHandle, useRef, type ReactNode, type Ref } from 'react';

import type { Fault } from '../../../api/admin/configuration';
import { useText } from '../../../i18n/text';

const LINE_PX = 20;
/** Lines that stay in view above a chosen one. */
const SEEN_ABOVE = 5;

export interface EditorHandle {
  /** Selects a line, from 1. */
  go: (line: number) => void;
}

interface Props {
  ref: Ref<EditorHandle>;
  text: string;
  faults: Fault[];
  onChange: (text: string) => void;
}

/** A document with its lines numbered; those with a problem are marked. */
export function Editor({ ref, text, faults, onChange }: Props): ReactNode {
  const t = useText();
  const area = useRef<HTMLTextAreaElement>(null);
  const frame = useRef<HTMLDivElement>(null);
  const lines = text.split('\n');
  useImperativeHandle(ref, () => ({
    go: (line) => {
      const from = lines.slice(0, line - 1).reduce((sum, it) => sum + it.length + 1, 0);
      area.current?.focus();
      area.current?.setSelectionRange(from, from + (lines[line - 1]?.length ?? 0));
      frame.current?.scrollTo({ top: (line - SEEN_ABOVE) * LINE_PX });
    },
  }));
  const marked = new Set(faults.map((fault) => fault.lineNumber));
  return (
    <div ref={frame} className="editor">
      <ol aria-hidden="true">
        {lines.map((_, index) => (
          // Lines have no other identity than their place.
          // oxlint-disable-next-line react/no-array-index-key
          <li key={index} className={marked.has(index + 1) ? 'missed' : ''} />
        ))}
      </ol>
      <textarea
        ref={area}
        aria-label={t('config.document')}
        value={text}
        rows={Math.max(20, lines.length + 1)}
        wrap="off"
        spellCheck={false}
        placeholder={t('config.placeholder')}
        onChange={(event) => onChange(event.target.value)}
      />
    </div>
  );
}
