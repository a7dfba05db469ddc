import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { agentCallbacksQuery } from '../../api/desk/day';
import { useNames } from '../../api/names';
import { phone } from '../../format/names';
import { useFormats, useText } from '../../i18n/text';
import { Late } from '../../parts/Late';

/** The open callbacks that are assigned to the agent. Each is offered to the agent when it is due. */
export function MyCallbacks({ agentId, hideEmpty }: { agentId: string; hideEmpty?: boolean }): ReactNode {
  const t = useText();
  const name = useNames();
  const { dayTime } = useFormats();
  const read = useQuery(agentCallbacksQuery(agentId));
  const callbacks = read.data?.callbacks ?? [];
  if (hideEmpty && callbacks.length === 0 && !read.error) return null;
  return (
    <section>
      <h2>{t('myDay.callbacks')}</h2>
      <Late of={read} />
      {read.data && <p className="quiet">{t(callbacks.length > 0 ? 'myDay.callbacksHelp' : 'myDay.noCallbacks')}</p>}
      {callbacks.length > 0 && (
        <table className="data" aria-label={t('myDay.callbacks')}>
          <thead>
            <tr>
              <th>{t('desk.due')}</th>
              <th>{t('desk.number')}</th>
              <th className="wide">{t('myDay.client')}</th>
              <th>{t('desk.subject')}</th>
            </tr>
          </thead>
          <tbody>
            {callbacks.map(({ contact, dueAtMs }) => (
              <tr key={contact?.contactId}>
                <td>{dayTime(dueAtMs)}</td>
                <td>{phone(contact?.caller ?? '')}</td>
                <td className="wide">{name(contact?.companyId ?? '')}</td>
                <td className="token">{contact?.about?.subject}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </section>
  );
}
