import { lazy, Suspense, useEffect, useMemo, useRef, type ReactNode } from 'react';

import { draftOwner, useDrafts, type AtDesk, type Slot } from '../../../api/desk/desk';
import { RETRY_MS, type DraftView } from '../../../api/desk/wrapUpDrafts';
import { Text, useFormats, useText } from '../../../i18n/text';
import { Why } from '../../../parts/Why';
import { shortcutProps } from '../Command';
import { ContactReason } from './ContactReason';
import { PromiseCallback } from './PromiseCallback';

const NOTE_LEN_MAX = 2000;

/** It is loaded at once, since a failed download reloads the page. The desk works without it. */
const summary = import('../../drafts/DeskSummary')
  .then((it) => ({ default: it.DeskSummary }))
  .catch(() => ({ default: (): ReactNode => null }));
const DeskSummary = lazy(() => summary);

/** The wrap-up code and the note. Both are saved as they are entered. */
export function ResultAndNote(props: { agentId: string; slot: Slot; contact: AtDesk | undefined }): ReactNode {
  const { agentId, slot, contact } = props;
  const { offerId, contactId, companyId } = slot;
  const t = useText();
  const drafts = useDrafts();
  const noteField = useRef<HTMLTextAreaElement>(null);
  const owner = useMemo(
    () => draftOwner(agentId, { offerId, contactId, companyId }),
    [agentId, offerId, contactId, companyId],
  );
  const draft = drafts.view(offerId);
  const failing = Boolean(draft.error);
  useEffect(() => {
    const sync = () => void drafts.sync(owner);
    sync();
    const timer = failing ? setInterval(() => drafts.busy(owner.offerId) || sync(), RETRY_MS) : undefined;
    window.addEventListener('focus', sync);
    return () => {
      clearInterval(timer);
      window.removeEventListener('focus', sync);
    };
  }, [drafts, owner, failing]);
  const choose = (wrapUpCode: string) => drafts.edit(owner, { wrapUpCode });
  return (
    <section className="result" aria-label={t('desk.resultAndNote')}>
      <div className="heading">
        <h2>{t('desk.resultAndNote')}</h2>
        <SaveState of={draft} />
      </div>
      <Suspense>
        {contact && (
          <DeskSummary
            {...{ agentId, slot, noteField }}
            codes={contact.wrapUpCodes}
            note={draft.note}
            noteLenMax={NOTE_LEN_MAX}
            edit={(changes) => drafts.edit(owner, changes)}
          />
        )}
      </Suspense>
      {contact && <Codes of={contact.wrapUpCodes} group={offerId} code={draft.wrapUpCode} choose={choose} />}
      {contact && <ContactReason key={contactId} agentId={agentId} contactId={contactId} />}
      <textarea
        ref={noteField}
        aria-label={t('desk.note')}
        placeholder={t('desk.note')}
        {...shortcutProps('Alt+N')}
        value={draft.note}
        maxLength={NOTE_LEN_MAX}
        onChange={(event) => drafts.edit(owner, { note: event.target.value })}
      />
      {contact?.contact?.caller && (
        <div className="acts">
          <PromiseCallback queue={slot.queueId} number={contact.contact.caller} agentId={agentId} />
        </div>
      )}
    </section>
  );
}

function SaveState({ of }: { of: DraftView }): ReactNode {
  const t = useText();
  const { clock } = useFormats();
  const saved = of.savedAt
    ? t('draft.savedAt', { time: clock(of.savedAt) })
    : (of.note || of.wrapUpCode) && t('draft.saved');
  const failure = of.unsaved ? 'draft.failed' : of.confirmed ? null : 'draft.unread';
  const failed = Boolean(of.error) && failure;
  return (
    <>
      <span className="small quiet">{!failed && (of.unsaved ? t('draft.saving') : saved)}</span>
      <span className="small missed" role="alert">
        {failed ? <Text id={failed} values={{ why: <Why of={of.error} /> }} /> : null}
      </span>
    </>
  );
}

/** One of the client's codes, or any word where it has no list. */
function Codes(props: {
  of: AtDesk['wrapUpCodes'];
  group: string;
  code: string;
  choose: (code: string) => void;
}): ReactNode {
  const { of, group, code, choose } = props;
  const t = useText();
  if (of.length === 0) {
    const title = t('desk.code');
    return (
      <input
        aria-label={title}
        placeholder={title}
        value={code}
        maxLength={64}
        onChange={(event) => choose(event.target.value)}
      />
    );
  }
  return (
    <div className="codes" role="radiogroup" aria-label={t('desk.code')}>
      {of.map((it) => (
        <label key={it.code}>
          <input type="radio" name={group} checked={it.code === code} onChange={() => choose(it.code)} />
          {it.meaning || it.code}
        </label>
      ))}
    </div>
  );
}
