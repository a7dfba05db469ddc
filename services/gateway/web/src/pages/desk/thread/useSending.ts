import { useMutation, useQueryClient } from '@tanstack/react-query';

import { randomId, upload } from '../../../api/attachments';
import type { DeskThread } from '../../../api/desk/threads';
import { draftOf, editDraft, type ReplyDraft } from './replyDrafts';

export const newCommandId = (): string => `cmd_${randomId()}`;

/** Sends the draft. The composer is free at once for the next message, and gets back what could not be sent. */
export function useSending(owner: string, control: DeskThread, lastSeenNumber: string) {
  const queries = useQueryClient();
  const deliver = async (draft: ReplyDraft, seen: string) => {
    const { commandId, cannedReplyId } = draft;
    if (draft.mode === 'note') return control.addNote(commandId, draft.note.trim());
    const files = await Promise.all(draft.files.map(upload));
    const cc = draft.cc.split(/[\s,;]+/).filter(Boolean);
    return control.reply({ commandId, lastSeenNumber: seen, text: draft.reply.trim(), files, cannedReplyId, cc });
  };
  const sending = useMutation({
    // One after the other, so that they keep their order.
    scope: { id: owner },
    networkMode: 'always',
    mutationFn: async ({ draft, seen, solve }: { draft: ReplyDraft; seen: string; solve: boolean }) => {
      try {
        await deliver(draft, seen);
      } catch (error) {
        restore(owner, draft);
        throw error;
      }
      if (solve) await control.saveCase({ status: 'CASE_STATUS_SOLVED' });
    },
    onSettled: () => void queries.invalidateQueries({ queryKey: control.messages.queryKey }),
  });
  const send = (solve = false) => {
    const draft = draftOf(owner);
    editDraft(owner, draft.mode === 'note' ? { note: '' } : { reply: '', files: [], cannedReplyId: '', variables: [] });
    sending.mutate({ draft: { ...draft, commandId: draft.commandId || newCommandId() }, seen: lastSeenNumber, solve });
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
