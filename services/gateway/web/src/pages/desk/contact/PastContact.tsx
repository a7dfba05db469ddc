import type { ReactNode } from 'react';

import type { AtDesk, Past } from '../../../api/desk/desk';
import { useNames } from '../../../api/names';
import { duration } from '../../../format/duration';
import { useFormats, useText } from '../../../i18n/text';
import { outcomeId } from '../../../report/contacts/outcome';
import { channelIcon, Icon } from '../Icon';

/** An earlier contact with the same number, with its result and notes. */
export function PastContact({
  of: { contact, wrapUpCode, notes },
  codes,
}: {
  of: Past;
  codes: AtDesk['wrapUpCodes'];
}): ReactNode {
  const name = useNames();
  const t = useText();
  const { dayTime } = useFormats();
  if (!contact) return null;
  const result = codes.find((it) => it.code === wrapUpCode)?.meaning || wrapUpCode;
  const talkedMs = Number(contact.talkedMs);
  const details = [name(contact.agentId), name(contact.queueId), talkedMs > 0 && duration(talkedMs)];
  return (
    <div className="desk-row">
      <Icon of={contact.origin === 'callback' ? 'clock' : channelIcon(contact.channel)} />
      <span className="sentence">
        {result || t(outcomeId(contact), { waited: duration(Number(contact.waitedMs)) })}
      </span>
      <span className="small quiet">{dayTime(contact.arrivedAtMs)}</span>
      <span className="small quiet">{details.filter(Boolean).join(' · ')}</span>
      {notes.map((it) => (
        <span key={`${it.notedAtMs} ${it.text}`} className="small said">
          {it.agentId !== contact.agentId && <b>{name(it.agentId)}: </b>}
          {it.text}
        </span>
      ))}
    </div>
  );
}
