/** The controls of a case, on the page of cases and at the desk. */

import './controls.css';

import { useMutation } from '@tanstack/react-query';
import { useRef, type FormEvent, type ReactNode } from 'react';

import type { CaseChange } from '../../api/desk/cases';
import type { Case, Thread } from '../../api/desk/threads';
import { useNow } from '../../app/now';
import { useFormats, useText } from '../../i18n/text';
import { Action } from '../../parts/Action';
import { Failed } from '../../parts/Why';
import { wordOf } from '../../report/threads/Messages';
import { OwnerFields } from './OwnerFields';
import { TimeAction } from './TimeAction';
import { HOUR_MS, isUnsolved, timingOf, unlessClosed } from './timing';

const STATUSES = ['CASE_STATUS_OPEN', 'CASE_STATUS_WAITING', 'CASE_STATUS_SOLVED'] as const;

/** Saves a change, and resolves when the screen shows it. */
type Change = (change: CaseChange) => Promise<unknown>;

interface Props {
  of: Case;
  change: Change;
  readOnly?: boolean;
}

export function CaseStatus({ of, change, readOnly }: Props): ReactNode {
  const t = useText();
  const setting = useMutation({ mutationFn: change });
  return (
    <>
      <div className="case-status" role="group" aria-label={t('case.statusLabel')}>
        {STATUSES.map((status) => (
          <button
            key={status}
            type="button"
            aria-pressed={status === of.status}
            disabled={readOnly}
            onClick={() => setting.mutate({ status })}
          >
            {t('case.status', { status: wordOf(status) })}
          </button>
        ))}
      </div>
      <Failed of={setting} />
    </>
  );
}

/** The owner, the due time and the snooze. */
export function CaseFacts({ of, agentId, ownerName }: { of: Case; agentId: string; ownerName: string }): ReactNode {
  const t = useText();
  const { dayTime } = useFormats();
  const { dueAt, overdue, snoozedUntil } = timingOf(of, useNow(10_000));
  const owner = of.ownerAgentId === agentId ? 'you' : of.ownerAgentId ? 'colleague' : 'none';
  return (
    <>
      <span className="case-fact">{t('case.owner', { owner, name: ownerName })}</span>
      {dueAt > 0 && (
        <span className={overdue ? 'case-fact missed' : 'case-fact'}>{t('case.due', { time: dayTime(dueAt) })}</span>
      )}
      {snoozedUntil > 0 && <span className="case-fact">{t('case.snoozed', { time: dayTime(snoozedUntil) })}</span>}
    </>
  );
}

export function SnoozeCase({ of, change }: Props): ReactNode {
  const t = useText();
  const { snoozedUntil } = timingOf(of, useNow(10_000));
  if (!isUnsolved(of)) return null;
  return (
    <TimeAction
      title={t('case.snooze')}
      effect={t('case.snoozeEffect')}
      removal={snoozedUntil > 0 && t('case.endSnooze')}
      save={(snoozedUntilMs) => change({ snoozedUntilMs })}
    />
  );
}

export function SetDueTime({ of, change }: Props): ReactNode {
  const t = useText();
  if (!isUnsolved(of)) return null;
  return (
    <TimeAction
      title={t('case.setDue')}
      effect={t('case.dueEffect')}
      removal={Number(of.dueAtMs) > 0 && t('case.removeDue')}
      save={(dueAtMs) => change({ dueAtMs })}
    />
  );
}

export function AssignCase({ of, change, agentId }: Props & { agentId: string }): ReactNode {
  const t = useText();
  const assign = (fields: FormData) => change({ ownerAgentId: String(fields.get('owner')) });
  return (
    <Action title={t('case.assign')} signed={false} act={(_, fields) => assign(fields)}>
      <OwnerFields agentId={agentId} threadId={of.threadId} />
    </Action>
  );
}

export function CaseTags({ of, change, readOnly }: Props): ReactNode {
  const t = useText();
  const field = useRef<HTMLInputElement>(null);
  // The server refuses a change that overlaps another, so they are sent in turn.
  const saving = useMutation({ mutationFn: change, scope: { id: `tags ${of.threadId}` } });
  const add = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    const input = field.current;
    const tag = input?.value.trim();
    if (!input || !tag) return;
    input.value = '';
    saving.mutate({ addTags: [tag] }, { onError: () => (input.value ||= tag) });
  };
  const remove = (tag: string) => {
    field.current?.focus();
    saving.mutate({ removeTags: [tag] });
  };
  return (
    <form className="case-tags" aria-label={t('case.tags')} onSubmit={add}>
      {of.tags.map((tag) => (
        <span key={tag} className="case-tag">
          <bdi>{tag}</bdi>
          {!readOnly && (
            <button type="button" aria-label={t('case.removeTag', { tag })} onClick={() => remove(tag)}>
              ×
            </button>
          )}
        </span>
      ))}
      {!readOnly && (
        <input
          ref={field}
          maxLength={40}
          autoComplete="off"
          aria-label={t('case.addTag')}
          placeholder={t('case.addTag')}
        />
      )}
      <Failed of={saving} />
    </form>
  );
}

/** Opens a case, or changes its texts and closes it. */
export function EditCase({ thread, change }: { thread: Thread; change: Change }): ReactNode {
  const t = useText();
  const of = unlessClosed(thread.case);
  const save = (fields: FormData) =>
    change({
      title: String(fields.get('title')).trim(),
      publicText: String(fields.get('text')).trim(),
      dueInMs: String(Math.round(Number(fields.get('hours')) * HOUR_MS)),
      ...(fields.has('close') && { status: 'CASE_STATUS_CLOSED' }),
    });
  return (
    <Action title={t(of ? 'case.edit' : 'case.open')} signed={false} act={(_, fields) => save(fields)}>
      <label>
        {t('desk.subject')}
        <input
          name="title"
          required
          maxLength={200}
          defaultValue={of?.title ?? thread.subject.slice(0, 200)}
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
        <label className="choice">
          <input name="close" type="checkbox" /> {t('case.close')}
        </label>
      )}
    </Action>
  );
}
