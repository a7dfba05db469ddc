import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { useDrafts } from '../../api/desk/desk';
import { namesQuery, useNames } from '../../api/names';
import type { Agent } from '../../api/operator';
import { useFormats, useText } from '../../i18n/text';

/** Results and notes that had not reached the server when their contact ended. They stay until the agent dismisses them. */
export function UnsavedEdits({ agent }: { agent: Agent }): ReactNode {
  const t = useText();
  const name = useNames();
  const codes = useQuery(namesQuery()).data?.wrapUpCodes;
  const { dayTime } = useFormats();
  const drafts = useDrafts();
  const ended = drafts
    .unsaved(agent.agentId)
    .filter(
      ({ offerId, changes }) =>
        (changes.note || changes.wrapUpCode) && !agent.slots.some((it) => it.offerId === offerId),
    )
    .filter(({ offerId, tooLate }) => tooLate || drafts.view(offerId).error);
  return ended.map(({ offerId, contactId, companyId, editedAt, changes: { wrapUpCode, note } }) => (
    <div key={offerId} className="desk-notice" role="alert">
      <b className="missed">{t('draft.tooLate', { client: name(companyId), time: dayTime(editedAt) })}</b>
      {wrapUpCode && (
        <p>
          {t('desk.code')}:{' '}
          {codes?.find((it) => it.companyId === companyId && it.code === wrapUpCode)?.meaning || wrapUpCode}
        </p>
      )}
      {note && <p className="said">{note}</p>}
      <p className="small">
        {t('draft.tooLateHelp', { contact: contactId })}{' '}
        <button type="button" className="small" onClick={() => drafts.discard(offerId)}>
          {t('draft.dismiss')}
        </button>
      </p>
    </div>
  ));
}
