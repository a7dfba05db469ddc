import { Children, useEffect, useRef, type ChangeEvent, type KeyboardEvent, type ReactNode } from 'react';

import { bytesOf, FILE_COUNT_MAX, sizeOf } from '../../../api/attachments';
import type { DeskThread, Thread } from '../../../api/desk/threads';
import { useNow } from '../../../app/now';
import { useFormats, useText } from '../../../i18n/text';
import { Failed } from '../../../parts/Why';
import { Control } from '../Command';
import { Icon } from '../Icon';
import { smsParts } from './smsParts';
import { TemplateForm } from './TemplateForm';
import type { Editor } from './useEditor';
import { useSending } from './useSending';
import { nameOf, piecesOf, searchBefore } from './variables';

const TYPING_EVERY_MS = 3000;
const NOTE_LENGTH_MAX = 10_000;
/** A request carries no more, whatever the inbox allows. */
const UPLOAD_BYTES_MAX = 10_000_000;

export interface ComposerProps {
  editor: Editor;
  control: DeskThread;
  thread: Thread;
  lastSeenNumber: string;
}

/** The sender outlives a form, so that a failure is shown after a change of the tab too. */
export type FormProps = ComposerProps & { sender: ReturnType<typeof useSending> };

/** Writes a reply or an internal note. */
export function Composer(props: ComposerProps): ReactNode {
  const { editor, control, thread, lastSeenNumber } = props;
  const t = useText();
  const now = useNow(1000);
  const sender = useSending(editor.owner, control, lastSeenNumber);
  const { mode } = editor.draft;
  const windowEnd = Number(thread.capabilities?.windowEndsAtMs ?? 0);
  const templatesOnly = mode === 'reply' && windowEnd > 0 && now >= windowEnd;
  // The first word of a Cyrillic name may be the surname, or «ООО».
  const name = thread.customer?.name.match(/^[^ Ѐ-ӿ]*/)?.[0];
  return (
    <div className={`composer ${mode === 'note' ? 'internal' : ''}`}>
      <div className="kinds">
        {(['reply', 'note'] as const).map((it) => (
          <button
            key={it}
            type="button"
            className="bare"
            aria-pressed={it === mode}
            onClick={() => editor.edit({ mode: it })}
          >
            {it === 'note' && <Icon of="lock" />}
            <span className="cut">
              {it === 'note' ? t('thread.note') : t('thread.replyTab', { name: name || 'none' })}
            </span>
          </button>
        ))}
      </div>
      {templatesOnly ? (
        <TemplateForm {...{ control, thread, lastSeenNumber }} />
      ) : (
        <FreeText {...props} sender={sender} />
      )}
    </div>
  );
}

/** Why the draft cannot be sent; empty if it can. */
export function useObstacle({ draft, unfilled }: Editor, { capabilities, customer }: Thread): string {
  const t = useText();
  const { list, locale } = useFormats();
  const max = draft.mode === 'note' ? NOTE_LENGTH_MAX : (capabilities?.characterCountMax ?? Infinity);
  const bytesMax = Math.min(Number(capabilities?.fileByteCountMax ?? 0), UPLOAD_BYTES_MAX);
  const excess = [...draft[draft.mode].trim()].length - max;
  if (excess > 0) return t('thread.tooLong', { count: excess });
  if (draft.mode === 'note') return '';
  if (customer?.optedOut) return t('thread.optedOut');
  if (unfilled.length > 0) return t('canned.unfilled', { names: list(unfilled.map(nameOf)) });
  const tooLarge = draft.files.length > FILE_COUNT_MAX || bytesOf(draft.files) > bytesMax;
  return tooLarge ? t('thread.tooLarge', { count: FILE_COUNT_MAX, size: sizeOf(bytesMax, locale) }) : '';
}

export const isSolvable = (thread: Thread): boolean =>
  ['CASE_STATUS_OPEN', 'CASE_STATUS_WAITING'].includes(thread.case?.status ?? '');

/** A plain reply, or a note in any channel. */
export function FreeText({ editor, control, thread, sender }: FormProps): ReactNode {
  const { draft, edit, field, search, setSearch, unfilled } = editor;
  const t = useText();
  const { dayTime } = useFormats();
  const { sending, send } = sender;
  const obstacle = useObstacle(editor, thread);
  const typedAt = useRef(0);
  const { mode } = draft;
  const text = draft[mode];
  const replying = mode === 'reply';
  const mail = thread.inboxKind === 'email';
  const attaches = replying && Number(thread.capabilities?.fileByteCountMax) > 0;
  const ready = !obstacle && (text.trim() !== '' || (replying && draft.files.length > 0));
  const windowEnd = Number(thread.capabilities?.windowEndsAtMs ?? 0);
  const solvable = replying && isSolvable(thread);
  useEffect(() => {
    // The agent may be typing elsewhere when the composer appears.
    if (mode && !document.activeElement?.matches('input, textarea')) field.current?.focus({ preventScroll: true });
  }, [field, mode]);

  const attach = (files: FileList | null) => attaches && edit({ files: [...draft.files, ...(files ?? [])] });
  const change = ({ target, timeStamp }: ChangeEvent<HTMLTextAreaElement>) => {
    edit({ [mode]: target.value, ...(replying && !target.value && { cannedReplyId: '', variables: [] }) });
    if (!replying) return;
    const word = searchBefore(target.value, target.selectionEnd);
    if (word !== undefined || search.inline) setSearch({ text: word ?? '', inline: word !== undefined, index: 0 });
    if (thread.inboxKind !== 'web_chat' || (typedAt.current > 0 && timeStamp - typedAt.current < TYPING_EVERY_MS))
      return;
    typedAt.current = timeStamp;
    // A lost signal only hides the hint from the visitor.
    control.typing().catch(() => {});
  };
  const onKey = (event: KeyboardEvent<HTMLTextAreaElement>) => {
    const { key, shiftKey, ctrlKey, metaKey, currentTarget } = event;
    if (event.nativeEvent.isComposing || shiftKey) return;
    const next = replying && unfilled.find((it) => text.includes(it, currentTarget.selectionEnd));
    if (replying && search.inline && key === 'Escape') setSearch({ text: '', inline: false, index: 0 });
    else if (replying && search.inline && editor.choose(key)) return event.preventDefault();
    else if (key === 'Tab' && next) editor.select(text.indexOf(next, currentTarget.selectionEnd), next.length);
    else if (key === 'Enter' && (!mail || ctrlKey || metaKey)) void (ready && send());
    else return;
    event.preventDefault();
  };
  const mark = (piece: string): ReactNode => (replying && unfilled.includes(piece) ? <mark>{piece}</mark> : piece);
  return (
    <>
      <div className="reply-field">
        {/* A copy of the text behind the field marks the variables, and gives the field its height. */}
        <div aria-hidden="true">{Children.toArray(piecesOf(text).map((it) => mark(it)))} </div>
        <textarea
          ref={field}
          aria-label={t(replying ? 'thread.reply' : 'thread.note')}
          aria-describedby="reply-obstacle"
          placeholder={replying ? '' : t('thread.noteHint')}
          data-key="Alt+E"
          value={text}
          onChange={change}
          onKeyDown={onKey}
          onPaste={({ clipboardData }) => clipboardData.getData('text') || attach(clipboardData.files)}
        />
      </div>
      {replying && draft.files.length > 0 && <ChosenFiles of={draft.files} change={(files) => edit({ files })} />}
      <p id="reply-obstacle" className="small missed obstacle" role="status">
        {obstacle}
      </p>
      <Failed of={sending} />
      <div className="acts call-controls">
        {attaches && <AttachButton attach={attach} />}
        <span className="small quiet composer-hint">
          {[
            sending.isPending ? t('thread.sending') : text && t('thread.draftSaved'),
            replying && text && thread.inboxKind === 'sms' && t('thread.smsParts', { ...smsParts(text.trim()) }),
            replying && windowEnd > 0 && t('thread.window', { time: dayTime(windowEnd) }),
          ]
            .filter(Boolean)
            .join(' · ')}
        </span>
        {solvable && <Control title={t('thread.sendAndSolve')} disabled={!ready} onClick={() => send(true)} />}
        <button type="button" className="main" disabled={!ready} onClick={() => send()}>
          {t(replying ? 'thread.send' : 'thread.addNote')}
          <kbd aria-hidden="true">{mail ? 'Ctrl Enter' : 'Enter'}</kbd>
        </button>
      </div>
    </>
  );
}

export function AttachButton({ attach }: { attach: (files: FileList | null) => void }): ReactNode {
  const picker = useRef<HTMLInputElement>(null);
  return (
    <>
      <Control title={useText()('thread.attach')} icon="attach" onClick={() => picker.current?.click()} />
      <input
        ref={picker}
        type="file"
        multiple
        hidden
        onChange={({ target }) => {
          attach(target.files);
          target.value = '';
        }}
      />
    </>
  );
}

function ChosenFiles({ of, change }: { of: File[]; change: (files: File[]) => void }): ReactNode {
  const t = useText();
  return (
    <ul className="small chosen-files">
      {of.map((it, index) => (
        // oxlint-disable-next-line react/no-array-index-key -- two files may have the same name
        <li key={index}>
          {it.name}
          <button
            type="button"
            className="bare"
            aria-label={t('thread.removeFile', { name: it.name })}
            onClick={() => change(of.toSpliced(index, 1))}
          >
            <Icon of="close" />
          </button>
        </li>
      ))}
    </ul>
  );
}
