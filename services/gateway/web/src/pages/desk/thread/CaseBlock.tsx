import { useMutation } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import type { Case, DeskThread, Thread } from '../../../api/desk/threads';
import { useNow } from '../../../app/now';
import { useFormats, useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { Failed } from '../../../parts/Why';
import { wordOf } from '../../../report/threads/Messages';

const STATUSES = ['CASE_STATUS_OPEN', 'CASE_STATUS_WAITING', 'CASE_STATUS_SOLVED'] as const;
const HOUR_MS = 3_600_000;

interface Props {
  control: DeskThread;
  thread: Thread;
  serving: boolean;
  write: (text: string) => void;
  changed: () => Promise<unknown>;
}

/** The thread's case. Its status is independent of the contact's end. */
export function CaseBlock({ control, thread, serving, write, changed }: Props): ReactNode {
  const t = useText();
  const { dayTime } = useFormats();
  const now = useNow(60_000);
  const setting = useMutation({ mutationFn: (status: Case['status']) => control.saveCase({ status }).then(changed) });
  const of = thread.case;
  const live = of?.status === 'CASE_STATUS_CLOSED' ? undefined : of;
  const save = (fields: FormData) =>
    control
      .saveCase({
        title: String(fields.get('title')).trim(),
        publicText: String(fields.get('text')).trim(),
        dueInMs: String(Math.round(Number(fields.get('hours')) * HOUR_MS)),
        ...(fields.has('close') && { status: 'CASE_STATUS_CLOSED' }),
      })
      .then(changed);
  if (!of && !serving) return null;
  const dueAt = Number(live?.dueAtMs ?? 0);
  return (
    <section className="customer-part case" aria-label={t('case.title')}>
      <div className="spread">
        <b>{of ? t('case.number', { number: of.caseNumber }) : t('case.title')}</b>
        <span
          className={dueAt > 0 && dueAt < now && live?.status === 'CASE_STATUS_OPEN' ? 'small missed' : 'small quiet'}
        >
          {dueAt > 0 && t('case.due', { time: dayTime(dueAt) })}
          {of && !live && t('case.status', { status: 'closed' })}
        </span>
      </div>
      {of?.title && <p>{of.title}</p>}
      {Number(of?.previousCaseNumber) > 0 && (
        <p className="small quiet">{t('case.follows', { number: of?.previousCaseNumber ?? '' })}</p>
      )}
      {live && (
        <>
          <div className="segments" role="group" aria-label={t('case.statusLabel')}>
            {STATUSES.map((it) => (
              <button
                key={it}
                type="button"
                aria-pressed={it === live.status}
                disabled={!serving}
                onClick={() => setting.mutate(it)}
              >
                {t('case.status', { status: wordOf(it) })}
              </button>
            ))}
          </div>
          <Failed of={setting} />
          <p className="small quiet">{t('case.reopens')}</p>
        </>
      )}
      {serving && (
        <div className="small links">
          <Action title={t(live ? 'case.edit' : 'case.open')} signed={false} act={(_, fields) => save(fields)}>
            <CaseFields of={live} subject={thread.subject} />
          </Action>
          {live?.statusToken && (
            <button type="button" onClick={() => write(`${location.origin}/case/${live.statusToken}`)}>
              {t('case.insertLink')}
            </button>
          )}
        </div>
      )}
    </section>
  );
}

function CaseFields({ of, subject }: { of: Case | undefined; subject: string }): ReactNode {
  const t = useText();
  return (
    <>
      <label>
        {t('desk.subject')}
        <input
          name="title"
          required
          maxLength={200}
          defaultValue={of?.title ?? subject.slice(0, 200)}
          autoComplete="off"
        />
      </label>
      <label>
        {t('case.hours')}
        <input name="hours" type="number" min={1} max={500} />
      </label>
      <label>
        {t('case.publicText')}
        <textarea name="text" className="case-text" maxLength={2000} defaultValue={of?.publicText} />
      </label>
      {of && (
        <label className="case-close">
          <input name="close" type="checkbox" /> {t('case.close')}
        </label>
      )}
    </>
  );
}
