import type { ReactNode } from 'react';

import { useNames, useResultNames } from '../../../api/names';
import type { Contact } from '../../../api/queries';
import { duration } from '../../../format/duration';
import { useFormats, useText } from '../../../i18n/text';
import { ENTRIES, ROLES, translated } from '../../../report/contacts/contactWords';

const HEADS = ['column.waited', 'column.talked', 'column.hold', 'metric.wrapUp', 'column.result'] as const;

const time = (ms: string) => duration(Number(ms));

/** Each queue's and each agent's part in a contact, in order of time. */
export function Segments({ company, of }: { company: string; of: Contact }): ReactNode {
  const t = useText();
  const { clock } = useFormats();
  const [name, result] = [useNames(company), useResultNames(company)];
  const rows = [
    ...of.queueSegments.map((it) => ({
      at: Number(it.enteredAtMs),
      id: it.queueId,
      how: translated(t, ENTRIES, it.entry),
      cells: [it.leftAtMs === '0' ? '–' : duration(Number(it.leftAtMs) - Number(it.enteredAtMs))],
    })),
    ...of.agentSegments.map((it) => ({
      at: Number(it.beganAtMs),
      id: it.agentId,
      how: translated(t, ROLES, it.role),
      cells: ['', time(it.talkMs), time(it.holdMs), time(it.wrapUpMs), result(it.wrapUpCode) || '–'],
    })),
  ].toSorted((one, other) => one.at - other.at);
  if (rows.length === 0) return null;
  return (
    <section className="segments">
      <h2>{t('segment.title')}</h2>
      <table className="agreed" aria-label={t('segment.title')}>
        <thead>
          <tr>
            <th scope="col">{t('segment.who')}</th>
            {HEADS.map((head, index) => (
              <th key={head} scope="col" className={index > 1 ? 'wide' : ''}>
                {t(head)}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map(({ at, id, how, cells }) => (
            <tr key={`${at} ${id}`}>
              <th scope="row">
                <b>{name(id)}</b>
                <span className="small quiet">
                  {clock(at)} · {how}
                </span>
              </th>
              {HEADS.map((head, index) => (
                <td key={head} className={index > 1 ? 'wide' : ''}>
                  {cells[index]}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
