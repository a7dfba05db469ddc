import { CalendarDateTime, fromAbsolute, toCalendarDateTime } from '@internationalized/date';
import { useState, type ReactNode } from 'react';

import { desk } from '../../api/desk/desk';
import { useFormats, useText } from '../../i18n/text';
import { Action } from '../../parts/Action';

const HOUR_MS = 3_600_000;

interface Props {
  queue: string;
  number: string;
  agentId: string;
}

/** Promises the customer to be called back at a time of the view's zone. */
export function PromiseCallback({ queue, number, agentId }: Props): ReactNode {
  const t = useText();
  const { zone, dayTime } = useFormats();
  const [promised, setPromised] = useState('');
  const act = async (fields: FormData) => {
    const text = (name: string) => String(fields.get(name) ?? '').trim();
    const [year = 0, month = 1, day = 1, hour = 0, minute = 0] = text('due').split(/\D/).map(Number);
    const at = new CalendarDateTime(year, month, day, hour, minute).toDate(zone).getTime();
    const wanted = { queueId: queue, number: text('number'), subject: text('subject'), reference: text('reference') };
    await desk.promise(agentId, { ...wanted, dueAtMs: String(at), own: fields.has('own') });
    setPromised(dayTime(at));
  };
  return (
    <>
      <Action title={t('desk.callback')} act={(_, fields) => act(fields)} signed={false}>
        <Fields number={number} />
      </Action>
      <span role="status" className="small">
        {promised && t('desk.promised', { time: promised })}
      </span>
    </>
  );
}

/** They are drawn when the dialog opens: the time is counted from then, and what is sent again is one promise. */
function Fields({ number }: { number: string }): ReactNode {
  const t = useText();
  const { zone } = useFormats();
  const [opened] = useState(Date.now);
  const due = toCalendarDateTime(fromAbsolute(opened + HOUR_MS, zone))
    .toString()
    .slice(0, 16);
  return (
    <>
      <input type="hidden" name="reference" value={`${number} ${opened}`} />
      <label>
        {t('desk.number')}
        <input name="number" type="tel" required defaultValue={number} />
      </label>
      <label>
        {t('desk.due')}
        <input name="due" type="datetime-local" required defaultValue={due} />
      </label>
      <label>
        {t('desk.subject')}
        <input name="subject" maxLength={100} autoComplete="off" />
      </label>
      <label className="choice">
        <input name="own" type="checkbox" />
        {t('desk.own')}
      </label>
    </>
  );
}
