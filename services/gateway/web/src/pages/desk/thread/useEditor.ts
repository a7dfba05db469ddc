import { useQuery } from '@tanstack/react-query';
import { useRef, useState } from 'react';
import { flushSync } from 'react-dom';

import type { CannedReply, DeskThread } from '../../../api/desk/threads';
import { draftOf, editDraft, useReplyDraft, type MailAction, type ReplyDraft } from './replyDrafts';
import { matching, searchBefore, variablesIn } from './variables';

/**
 * The draft of a contact and the search for canned replies, which the composer and the list of replies share. Only an e-mail
 * thread has `showMailComposer`: its text can be changed only while it is on the screen.
 */
export function useEditor(owner: string, control: DeskThread, serving: boolean, showMailComposer?: () => void) {
  const draft = useReplyDraft(owner);
  const field = useRef<HTMLTextAreaElement>(null);
  const richField = useRef<{ write: (text: string) => void }>(null);
  const mailComposer = useRef<{ choose: (action: MailAction, number: string) => void }>(null);
  const canned = useQuery({ ...control.cannedReplies, enabled: serving });
  const [search, setSearch] = useState({ text: '', inline: false, index: 0 });
  const found = matching(canned.data?.replies ?? [], search.text);
  const active = found[Math.min(search.index, found.length - 1)];
  const edit = (change: Partial<ReplyDraft>) => {
    if (!draftOf(owner).locked) editDraft(owner, change);
  };

  const select = (start: number, length: number) => {
    field.current?.focus();
    field.current?.setSelectionRange(start, start + length);
  };
  const writePlain = (text: string, change: Partial<ReplyDraft>) => {
    const typing = draft.mode === 'reply' ? field.current : null;
    const end = typing?.selectionEnd ?? draft.reply.length;
    const word = searchBefore(draft.reply, end);
    const start = word === undefined ? (typing?.selectionStart ?? end) : end - word.length - 1;
    flushSync(() =>
      edit({ ...change, mode: 'reply', reply: draft.reply.slice(0, start) + text + draft.reply.slice(end) }),
    );
    const [variable = ''] = variablesIn(text);
    select(start + (variable ? text.indexOf(variable) : text.length), variable.length);
  };
  /** Puts a text at the caret of the reply, in the place of a `#word`, and selects its first variable. */
  const write = (text: string, change: Partial<ReplyDraft> = {}) => {
    if (draft.locked) return;
    if (showMailComposer) {
      flushSync(() => {
        showMailComposer();
        edit({ mode: 'reply' });
      });
      richField.current?.write(text);
      edit(change);
    } else writePlain(text, change);
    setSearch((old) => ({ text: old.inline ? '' : old.text, inline: false, index: old.inline ? 0 : old.index }));
  };
  const insert = ({ cannedReplyId, text }: CannedReply) =>
    write(text, { cannedReplyId, variables: [...new Set([...draft.variables, ...variablesIn(text)])] });

  /** Moves in the list, or inserts. `true` if the key did that. */
  const choose = (key: string): boolean => {
    const step = { ArrowDown: 1, ArrowUp: -1 }[key];
    if (!active || !(step || key === 'Enter')) return false;
    if (step) setSearch({ ...search, index: (found.indexOf(active) + step + found.length) % found.length });
    else insert(active);
    return true;
  };
  const unfilled = variablesIn(draft.reply).filter((it) => draft.variables.includes(it));
  return {
    owner,
    draft,
    edit,
    field,
    richField,
    mailComposer,
    select,
    write,
    unfilled,
    canned,
    search,
    setSearch,
    found,
    active,
    insert,
    choose,
  };
}

export type Editor = ReturnType<typeof useEditor>;
