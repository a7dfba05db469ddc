import { CalendarDateTime } from '@internationalized/date';
import { useQueryClient } from '@tanstack/react-query';
import { lazy, useState, type ReactNode } from 'react';

import { dayKey, REPORTED_MS } from '../../../api/desk/day';
import { desk } from '../../../api/desk/desk';
import { useFormats, useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { GATE_OVERRIDE } from '../CustomerRequested';

// The date field is large, and few calls need it.
const CallbackFields = lazy(() => import('./CallbackFields').then((it) => ({ default: it.CallbackFields })));

interface Props {
  queue: string;
  number: string;
  agentId: string;
}

/** Promises the customer to be called back at a time of the view's zone. */
export function PromiseCallback({ queue, number, agentId }: Props): ReactNode {
  const t = useText();
  const { zone, dayTime } = useFormats();
  const queries = useQueryClient();
  const [promised, setPromised] = useState('');
  const act = async (fields: FormData) => {
    const text = (name: string) => String(fields.get(name) ?? '').trim();
    const [year = 0, month = 1, day = 1, hour = 0, minute = 0] = text('due').split(/\D/).map(Number);
    const at = new CalendarDateTime(year, month, day, hour, minute).toDate(zone).getTime();
    const wanted = { queueId: queue, number: text('number'), subject: text('subject'), reference: text('reference') };
    const customerRequested = fields.has('customerRequested');
    await desk.promise(agentId, { ...wanted, dueAtMs: String(at), own: fields.has('own'), customerRequested });
    setPromised(dayTime(at));
    setTimeout(() => queries.invalidateQueries({ queryKey: dayKey(agentId) }), REPORTED_MS);
  };
  return (
    <>
      <Action
        key={queue}
        title={t('desk.callback')}
        act={(_, fields) => act(fields)}
        signed={false}
        override={GATE_OVERRIDE}
      >
        <CallbackFields number={number} />
      </Action>
      <span role="status" className="small">
        {promised && t('desk.promised', { time: promised })}
      </span>
    </>
  );
}
