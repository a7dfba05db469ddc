import { useMutation, useQueryClient } from '@tanstack/react-query';

import { randomId, upload } from '../../../api/attachments';
import type { DeskThread, Reply } from '../../../api/desk/threads';
import { afterMailSent, draftOf, editDraft, EMPTY_BODY, type ReplyDraft } from './replyDrafts';

export const newCommandId = (): string => `cmd_${randomId()}`;

/**
 * Sends the draft. The composer is free at once for the next message, and gets back what could not be sent. An e-mail locks it
 * instead, because the next one may have other recipients.
 */
export function useSending(owner: string, control: DeskThread, lastSeenNumber: string) {
  const queries = useQueryClient();
  const deliver = async (draft: ReplyDraft, seen: string, mail?: Reply) => {
    const { commandId, cannedReplyId } = draft;
    if (draft.mode === 'note') return control.addNote(commandId, draft.note.trim());
    const files = await Promise.all(draft.files.map(upload));
    return control.reply({ commandId, lastSeenNumber: seen, text: draft.reply.trim(), files, cannedReplyId, ...mail });
  };
  const sending = useMutation({
    // One after the other, so that they keep their order.
    scope: { id: owner },
    networkMode: 'always',
    mutationFn: async ({
      draft,
      seen,
      solve,
      mail,
    }: {
      draft: ReplyDraft;
      seen: string;
      solve: boolean;
      mail?: Reply;
    }) => {
      try {
        await deliver(draft, seen, mail);
      } catch (error) {
        if (mail) editDraft(owner, { locked: false, mode: 'reply', commandId: draft.commandId });
        else restore(owner, draft);
        throw error;
      }
      if (mail) editDraft(owner, { ...afterMailSent(draft), locked: false });
      if (solve) await control.saveCase({ status: 'CASE_STATUS_SOLVED' });
    },
    onSettled: () => void queries.invalidateQueries({ queryKey: control.messages.queryKey }),
  });
  /** `mail` has the fields that only an e-mail has. */
  const send = (solve = false, mail?: Reply) => {
    const draft = draftOf(owner);
    if (draft.locked) return;
    const commandId = draft.commandId || newCommandId();
    if (mail) editDraft(owner, { locked: true, commandId });
    else editDraft(owner, draft.mode === 'note' ? { note: '' } : EMPTY_BODY);
    sending.mutate({ draft: { ...draft, commandId }, seen: lastSeenNumber, solve, mail });
  };
  return { sending, send };
}

function restore(owner: string, failed: ReplyDraft): void {
  const { mode } = failed;
  const now = draftOf(owner);
  const text = [failed[mode], now[mode]].filter(Boolean).join('\n');
  const commandId = now[mode] || now.files.length > 0 ? '' : failed.commandId;
  const { files, cannedReplyId } = failed;
  const rest = mode === 'reply' && {
    files: [...files, ...now.files],
    cannedReplyId: now.cannedReplyId || cannedReplyId,
  };
  editDraft(owner, { mode, [mode]: text, commandId, ...rest });
}
