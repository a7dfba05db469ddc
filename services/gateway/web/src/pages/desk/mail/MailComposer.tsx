import './mail.css';

import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useEffect, useImperativeHandle, useLayoutEffect, useRef, type KeyboardEvent, type ReactNode } from 'react';

import { sizeOf } from '../../../api/attachments';
import type { MailSuggestion, ThreadMessage } from '../../../api/desk/threads';
import { Problem } from '../../../api/problem';
import { useFormats, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { Why } from '../../../parts/Why';
import { Control } from '../Command';
import { Icon } from '../Icon';
import {
  AttachButton,
  FreeText,
  isSolvable,
  useObstacle,
  type ComposerProps,
  type FormProps,
} from '../thread/Composer';
import type { MailAction, MailDraft } from '../thread/replyDrafts';
import { useSending } from '../thread/useSending';
import { Chip } from './AddressField';
import { FormatBar } from './FormatBar';
import {
  editsOf,
  forwardedFiles,
  mailRequest,
  needsPin,
  newerMailNumber,
  RECIPIENT_COUNT_MAX,
  recipientsOf,
  withEdits,
  withTab,
} from './mailDraft';
import { MailFooter } from './MailFooter';
import { MailHeaders } from './MailHeaders';
import { RichField } from './RichField';
import { refocus } from './selection';

/** Other pages get some of these reasons too, and mean other things by them. */
const REFUSALS = [
  'BAD_ADDRESS',
  'TOO_MANY_RECIPIENTS',
  'NO_RECIPIENT',
  'NOT_MAIL',
  'TEXT_TOO_LONG',
  'FILES_TOO_LARGE',
  'NOT_FOUND',
] as const;

/** Writes a reply, a forward or a first e-mail, or an internal note. */
export function MailComposer(props: ComposerProps & { messages: ThreadMessage[] }): ReactNode {
  const { editor, control, lastSeenNumber, messages } = props;
  const { mode, mail, locked } = editor.draft;
  const t = useText();
  const sender = useSending(editor.owner, control, lastSeenNumber);
  const { answeredNumber } = editsOf(mail);
  const latest = useQuery({ ...control.mailSuggestion('0', lastSeenNumber), placeholderData: keepPreviousData });
  const own = useQuery({
    ...control.mailSuggestion(answeredNumber, lastSeenNumber),
    placeholderData: keepPreviousData,
  });
  const latestNumber = latest.data?.answeredNumber ?? '0';
  // Pinning must not disable Send while the same suggestion is read again under its number.
  const read = answeredNumber === latestNumber && !latest.isPlaceholderData ? latest : own;
  const current = read.isPlaceholderData ? undefined : read.data;
  useLayoutEffect(() => {
    // An effect also covers canned replies, and text typed before the suggestion has come.
    if (latestNumber !== '0' && needsPin(editor.draft))
      editor.edit({ mail: withEdits(mail, { answeredNumber: latestNumber }) });
  });
  // A text for a third party is no answer to the customer.
  const newer = mode === 'reply' && !read.data?.thirdParty && newerMailNumber(mail, messages);
  const first = read.data?.answeredNumber === '0';
  const actions: MailAction[] = first ? ['reply'] : ['reply', 'replyAll', 'forward'];
  const choose = (action: MailAction, number?: string) =>
    editor.edit({ ...withTab(editor.draft, action, current, number), mode: 'reply', commandId: '' });
  useImperativeHandle(editor.mailComposer, () => ({ choose }));
  return (
    <div className={`composer mail-composer ${mode === 'note' ? 'internal' : ''}`}>
      <div className="kinds" role="group" aria-label={t('mail.kinds')}>
        {actions.map((it) => (
          <button
            key={it}
            type="button"
            className="bare"
            aria-pressed={mode === 'reply' && it === mail.action}
            disabled={locked}
            onClick={() => choose(it)}
          >
            {t(first ? 'thread.mail' : `mail.${it}`)}
          </button>
        ))}
        <button
          type="button"
          className="bare"
          aria-pressed={mode === 'note'}
          disabled={locked}
          onClick={() => editor.edit({ mode: 'note' })}
        >
          <Icon of="lock" />
          {t('mail.note')}
        </button>
      </div>
      {mode === 'reply' && <Late of={read} />}
      <div role="status">
        {newer && (
          <p className="small newer-mail">
            {t('mail.newer')}{' '}
            <button type="button" className="link" disabled={locked} onClick={() => choose(mail.action, newer)}>
              {t('mail.answerNewer')}
            </button>
          </p>
        )}
      </div>
      {mode === 'note' ? (
        <FreeText {...props} sender={sender} />
      ) : (
        // The key keeps Undo from bringing back the other tab's text.
        <MailForm
          key={String(mail.action === 'forward')}
          {...props}
          sender={sender}
          suggestion={read.data}
          current={Boolean(current)}
        />
      )}
    </div>
  );
}

/** `current` is false while the suggestion is that for another message. */
function MailForm(props: FormProps & { suggestion: MailSuggestion | undefined; current: boolean }): ReactNode {
  const { editor, thread, sender, suggestion, current } = props;
  const { draft, edit } = editor;
  const { mail, files, locked } = draft;
  const t = useText();
  const { locale } = useFormats();
  const { sending, send } = sender;
  const box = useRef<HTMLDivElement>(null);
  const field = useRef<HTMLDivElement>(null);
  const forward = mail.action === 'forward';
  const toThirdParty = forward || suggestion?.thirdParty;
  const { to, all, invalid } = recipientsOf(mail, suggestion);
  const obstacle =
    useObstacle(editor, thread) ||
    (all.length > RECIPIENT_COUNT_MAX && t('mail.refusal.TOO_MANY_RECIPIENTS')) ||
    (current && to.length + invalid.length === 0 && t('mail.noRecipient'));
  const filled = forward || draft.reply.trim() !== '' || files.length > 0;
  const ready = current && !locked && filled && !obstacle && invalid.length === 0;
  const chosen = `${mail.action} ${editsOf(mail).answeredNumber}`;
  useEffect(() => {
    // The agent may be typing elsewhere when the composer appears.
    if (locked || document.activeElement?.matches('input, textarea')) return;
    if (chosen.startsWith('forward')) box.current?.querySelector('input')?.focus();
    else if (field.current) refocus(field.current);
  }, [chosen, locked]);

  const change = (it: MailDraft) => edit({ mail: it });
  const attach = (more: FileList | null) => edit({ files: [...files, ...(more ?? [])] });
  const submit = (solve = false) => ready && suggestion && send(solve, mailRequest(draft, suggestion));
  const onKey = (event: KeyboardEvent) => {
    if (event.key !== 'Enter' || !(event.ctrlKey || event.metaKey) || event.nativeEvent.isComposing) return;
    event.preventDefault();
    submit();
  };
  const { error } = sending;
  const refusal = error instanceof Problem && REFUSALS.find((it) => it === error.reason);
  const answering = !forward && suggestion?.answeredNumber !== '0';
  return (
    <>
      {toThirdParty && <p className="small third-party">{t('mail.thirdParty')}</p>}
      {/* oxlint-disable-next-line jsx-a11y/no-static-element-interactions -- the key comes from the fields inside */}
      <div ref={box} className="mail-box" inert={locked} onKeyDown={onKey}>
        <div className="mail-sheet">
          <MailHeaders {...{ mail, suggestion, change }} />
          <RichField {...{ editor, field, attach }} label={t(answering ? 'thread.reply' : 'mail.text')} />
          {suggestion && <MailFooter {...{ mail, suggestion, change }} />}
        </div>
        <FormatBar field={field}>
          {Number(thread.capabilities?.fileByteCountMax) > 0 && <AttachButton attach={attach} />}
          <div className="mail-chips">
            {forwardedFiles(mail, suggestion).map(({ file, index }) => (
              <Chip
                key={index}
                name={file.fileName}
                detail={sizeOf(Number(file.byteCount), locale)}
                remove={() => change(withEdits(mail, { removedFiles: [...(mail.forward.removedFiles ?? []), index] }))}
              />
            ))}
            {files.map((it, index) => (
              <Chip
                // oxlint-disable-next-line react/no-array-index-key -- two files may have the same name
                key={index}
                name={it.name}
                detail={sizeOf(it.size, locale)}
                remove={() => edit({ files: files.toSpliced(index, 1) })}
              />
            ))}
          </div>
        </FormatBar>
      </div>
      <p id="reply-obstacle" className="small missed obstacle" role="status">
        {obstacle}
      </p>
      <p role="alert" className="missed">
        {refusal ? t(`mail.refusal.${refusal}`) : <Why of={error} />}
      </p>
      <div className="acts call-controls">
        <span className="small quiet composer-hint">
          {locked || sending.isPending ? t('thread.sending') : draft.reply && t('thread.draftSaved')}
        </span>
        {isSolvable(thread) && !toThirdParty && (
          <Control title={t('thread.sendAndSolve')} disabled={!ready} onClick={() => submit(true)} />
        )}
        <button type="button" className="main" disabled={!ready} onClick={() => submit()}>
          {all.length > 0 ? t('mail.send', { count: all.length }) : t('thread.send')}
          <kbd aria-hidden="true">Ctrl Enter</kbd>
        </button>
      </div>
    </>
  );
}
