import type { ReactNode } from 'react';

import type { AtDesk, Past } from '../../api/desk/desk';
import { useNames } from '../../api/names';
import { duration } from '../../format/duration';
import { useFormats, useText } from '../../i18n/text';
import { outcomeId } from '../../report/contacts/outcome';
import { Notes } from './Notes';

/** The last contacts of the same customer with this client, with what was written down. */
export function History({ of, codes }: { of: Past[]; codes: AtDesk['wrapUpCodes'] }): ReactNode {
  const t = useText();
  return (
    <section aria-label={t('desk.before')}>
      <h3>{t('desk.before')}</h3>
      {of.length === 0 && <p className="quiet">{t('desk.first')}</p>}
      <ul className="history">
        {of.map((it) => (
          <li key={it.contact?.contactId}>
            <Visit of={it} codes={codes} />
            <Notes of={it.notes} />
          </li>
        ))}
      </ul>
    </section>
  );
}

function Visit({ of: { contact, wrapUpCode }, codes }: { of: Past; codes: AtDesk['wrapUpCodes'] }): ReactNode {
  const name = useNames();
  const t = useText();
  const { dayTime } = useFormats();
  if (!contact) return null;
  const came = codes.find((it) => it.code === wrapUpCode)?.meaning || wrapUpCode;
  const what = came || t(outcomeId(contact), { waited: duration(Number(contact.waitedMs)) });
  return (
    <p>
      <span className="cut small quiet">{dayTime(contact.arrivedAtMs)}</span>
      {[contact.agentId && name(contact.agentId), what].filter(Boolean).join(': ')}
    </p>
  );
}
