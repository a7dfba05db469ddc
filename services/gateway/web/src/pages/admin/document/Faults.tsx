import type { ReactNode } from 'react';

import type { Fault } from '../../../api/admin/configuration';
import { ServerText, useText } from '../../../i18n/text';

/** What is wrong with a document, each with the way to its line. */
export function Faults({ title, of, go }: { title: string; of: Fault[]; go: (line: number) => void }): ReactNode {
  const t = useText();
  if (of.length === 0) return null;
  return (
    <>
      <h2>{title}</h2>
      <ul className="faults">
        {of.map((fault) => (
          <li key={`${fault.lineNumber}:${fault.columnNumber} ${fault.reason}`}>
            {fault.lineNumber > 0 && (
              <button type="button" className="link" onClick={() => go(fault.lineNumber)}>
                {t('config.line', { line: fault.lineNumber })}
              </button>
            )}{' '}
            {/* The reader looks for the ids in the document. */}
            <ServerText of={fault.reason} name={String} />
          </li>
        ))}
      </ul>
    </>
  );
}
