import { useQuery } from '@tanstack/react-query';
import { useSearch } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { agentDayQuery, type AgentDay } from '../../api/desk/day';
import { namesQuery, useNames } from '../../api/names';
import { Missing } from '../../app/routes/Missing';
import { may, useSession } from '../../app/session';
import { useTitle } from '../../app/title';
import { duration } from '../../format/duration';
import { phone } from '../../format/names';
import { useFormats, useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { useCaller } from '../../report/contacts/caller';
import { MyCallbacks } from './MyCallbacks';
import { DayFigures } from './rail/DayFigures';

/** An agent's day so far: figures, time by activity, callbacks and contacts. */
export function MyDay(): ReactNode {
  const who = useSession();
  const { agent } = useSearch({ from: '/my-day' });
  const agentId = (may(who, 'supervise') && agent) || who.agentId;
  return agentId ? <Day agentId={agentId} own={agentId === who.agentId} /> : <Missing />;
}

function Day({ agentId, own }: { agentId: string; own: boolean }): ReactNode {
  const t = useText();
  const name = useNames();
  useTitle(t('nav.myDay'));
  const read = useQuery(agentDayQuery(agentId));
  return (
    <main id="main" className="page">
      <h1>{own ? t('nav.myDay') : t('myDay.of', { name: name(agentId) })}</h1>
      <Late of={read} />
      <DayFigures of={read.data} />
      <div className="columns-2">
        <MyCallbacks agentId={agentId} />
        <Time of={read.data?.lines ?? []} />
      </div>
      <section className="foot">
        <h2>{t('myDay.contacts')}</h2>
        {read.data?.contacts.length === 0 && <p className="quiet">{t('myDay.noContacts')}</p>}
        {Boolean(read.data?.contacts.length) && <Contacts agentId={agentId} of={read.data?.contacts ?? []} />}
      </section>
    </main>
  );
}

function Time({ of }: { of: AgentDay['lines'] }): ReactNode {
  const t = useText();
  const sums = new Map<string, number>();
  for (const { activity, reason, durationMs } of of) {
    const label = t('myDay.activity', { activity, reason, kind: reason.replace(' ', '_') });
    sums.set(label, (sums.get(label) ?? 0) + Number(durationMs));
  }
  return (
    <section>
      <h2>{t('myDay.time')}</h2>
      <dl className="sums">
        {[...sums]
          .toSorted(([, one], [, other]) => other - one)
          .flatMap(([label, ms]) => [<dt key={label}>{label}</dt>, <dd key={`${label} time`}>{duration(ms)}</dd>])}
      </dl>
    </section>
  );
}

function Contacts({ agentId, of }: { agentId: string; of: AgentDay['contacts'] }): ReactNode {
  const t = useText();
  const name = useNames();
  const { time } = useFormats();
  const caller = useCaller(phone);
  const codes = useQuery(namesQuery()).data?.wrapUpCodes;
  return (
    <table className="data" aria-label={t('myDay.contacts')}>
      <thead>
        <tr>
          <th>{t('myDay.arrived')}</th>
          <th>{t('desk.customer')}</th>
          <th className="wide">{t('myDay.client')}</th>
          <th className="r">{t('myDay.handling')}</th>
          <th>{t('desk.code')}</th>
          <th className="wide">{t('desk.note')}</th>
        </tr>
      </thead>
      <tbody>
        {of.map((contact) => {
          const parts = contact.agentSegments.filter((it) => it.agentId === agentId);
          const last = parts.at(-1);
          const handlingMs = parts.reduce(
            (sum, it) => sum + Number(it.talkMs) + Number(it.holdMs) + Number(it.wrapUpMs),
            0,
          );
          const code = codes?.find((it) => it.companyId === contact.companyId && it.code === last?.wrapUpCode);
          const results = [code?.meaning || last?.wrapUpCode, last?.transferred && t('myDay.transferred')];
          return (
            <tr key={contact.contactId}>
              <td>{time(contact.arrivedAtMs)}</td>
              <td>{caller(contact)}</td>
              <td className="wide">
                {name(contact.companyId)} · {name(last?.queueId || contact.queueId)}
              </td>
              <td className="r">{Number(last?.endedAtMs) > 0 ? duration(handlingMs) : '–'}</td>
              <td>{results.filter(Boolean).join(', ')}</td>
              <td className="wide token">{contact.notes.findLast((it) => it.agentId === agentId)?.text}</td>
            </tr>
          );
        })}
      </tbody>
    </table>
  );
}
