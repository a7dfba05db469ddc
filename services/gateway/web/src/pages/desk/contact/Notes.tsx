import type { ReactNode } from 'react';

import type { Note } from '../../../api/desk/desk';
import { useNames } from '../../../api/names';
import { useFormats } from '../../../i18n/text';

/** What agents wrote down, in the order of time. */
export function Notes({ of }: { of: Note[] }): ReactNode {
  const name = useNames();
  const { dayTime } = useFormats();
  if (of.length === 0) return null;
  return (
    <ul className="contact-notes">
      {of.map((it) => (
        <li key={`${it.notedAtMs} ${it.text}`}>
          <span className="small quiet">
            {dayTime(it.notedAtMs)}, {name(it.agentId)}
          </span>
          <p className="said">{it.text}</p>
        </li>
      ))}
    </ul>
  );
}
