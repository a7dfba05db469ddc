/** What an e-mail's fields hold: the agent's edits, and the server's suggestion for all others. */

import type { MailSuggestion, Reply, ThreadMessage } from '../../../api/desk/threads';
import { parseRichText } from '../../../report/threads/richText';
import type { DraftBody, HeaderEdits, MailAction, MailDraft, RecipientField, ReplyDraft } from '../thread/replyDrafts';
import { distinct, includesAddress, parseAddresses } from './addresses';
import { isFormatted } from './markup';

export const RECIPIENT_FIELDS = ['to', 'cc', 'bcc'] as const;
export const RECIPIENT_COUNT_MAX = 20;

export const editsOf = (mail: MailDraft): HeaderEdits => (mail.action === 'forward' ? mail.forward : mail.reply);

export const withEdits = (mail: MailDraft, change: Partial<HeaderEdits>): MailDraft => ({
  ...mail,
  [mail.action === 'forward' ? 'forward' : 'reply']: { ...editsOf(mail), ...change },
});

export function chipsOf(mail: MailDraft, suggestion: MailSuggestion | undefined, field: RecipientField): string[] {
  const suggested = mail.action === 'replyAll' || (mail.action === 'reply' && field === 'to');
  return editsOf(mail)[field] ?? (suggested ? suggestion?.[field] : undefined) ?? [];
}

export const subjectOf = (mail: MailDraft, suggestion: MailSuggestion | undefined): string =>
  editsOf(mail).subject ?? suggestion?.[mail.action === 'forward' ? 'forwardSubject' : 'replySubject'] ?? '';

/** The recipients, with those that are typed and no chip yet. An address counts only in its first field. */
export function recipientsOf(mail: MailDraft, suggestion: MailSuggestion | undefined) {
  const found = { to: [], cc: [], bcc: [], all: [], invalid: [] } as Record<
    RecipientField | 'all' | 'invalid',
    string[]
  >;
  for (const field of RECIPIENT_FIELDS) {
    const { valid, invalid } = parseAddresses(editsOf(mail).typed?.[field] ?? '');
    const named = distinct([...chipsOf(mail, suggestion, field), ...valid]);
    found[field] = named.filter((it) => !includesAddress(found.all, it));
    found.all.push(...found[field]);
    found.invalid.push(...invalid);
  }
  return found;
}

/**
 * Changes the tab, and with `number` the message. Edits for another message are dropped: its recipients may be other people.
 * `suggestion` is the one for the present tab.
 */
export function withAction(
  mail: MailDraft,
  action: MailAction,
  suggestion?: MailSuggestion,
  number?: string,
): MailDraft {
  const shown = suggestion?.answeredNumber ?? editsOf(mail).answeredNumber;
  if (action === 'forward') {
    // A forward stays with its message and its files when a newer one arrives.
    const begun = Object.keys(mail.forward).length > 1;
    const answeredNumber = number ?? (begun ? mail.forward.answeredNumber : shown);
    const same = answeredNumber === mail.forward.answeredNumber;
    return { ...mail, action, forward: same ? mail.forward : { answeredNumber } };
  }
  const { reply } = mail;
  const own = mail.action === 'forward' ? undefined : suggestion;
  if (number && number !== (own?.answeredNumber ?? reply.answeredNumber))
    return { ...mail, action, reply: { answeredNumber: number } };
  if (!own || action === mail.action) return { ...mail, action };
  // Edited copies gain or lose the other recipients of the message, and keep what the agent has added.
  const adjust = (edited: string[] | undefined, others: string[]) =>
    edited &&
    (action === 'replyAll' ? distinct([...others, ...edited]) : edited.filter((it) => !includesAddress(others, it)));
  return { ...mail, action, reply: { ...reply, cc: adjust(reply.cc, own.cc), bcc: adjust(reply.bcc, own.bcc) } };
}

const isFilled = ({ reply, files }: DraftBody): boolean => reply !== '' || files.length > 0;

/** Changes the tab as `withAction` does. The reply and the forward each keep their own text and files. */
export function withTab(
  draft: ReplyDraft,
  action: MailAction,
  suggestion?: MailSuggestion,
  number?: string,
): ReplyDraft {
  const { mail, hiddenTab, reply, html, files, cannedReplyId, variables } = draft;
  if ((action === 'forward') === (mail.action === 'forward'))
    return { ...draft, mail: withAction(mail, action, suggestion, number) };
  const begunNumber = action === 'forward' && isFilled(hiddenTab.body) ? mail.forward.answeredNumber : undefined;
  return {
    ...draft,
    ...hiddenTab.body,
    mail: withAction(mail, action, suggestion, number ?? begunNumber),
    hiddenTab: { action: mail.action, body: { reply, html, files, cannedReplyId, variables } },
  };
}

/** The agent has edited an e-mail that still follows the latest message, which could change its recipients or quotation. */
export function needsPin(draft: ReplyDraft): boolean {
  const { answeredNumber, ...headers } = editsOf(draft.mail);
  const headersEdited = Object.values(headers).some((it) => it !== undefined);
  return (
    answeredNumber === '0' && (isFilled(draft) || headersEdited || !draft.mail.quoted || draft.mail.signatureOmitted)
  );
}

/** The number of the customer's latest e-mail, if the reply is pinned to an earlier message. */
export function newerMailNumber({ action, reply }: MailDraft, messages: ThreadMessage[]): string | undefined {
  if (action === 'forward' || reply.answeredNumber === '0') return undefined;
  const latest = messages.findLast(
    ({ kind, content }) =>
      kind === 'MESSAGE_KIND_CUSTOMER' && content?.attributes.every((it) => it.key !== 'third_party'),
  );
  return latest && Number(latest.number) > Number(reply.answeredNumber) ? latest.number : undefined;
}

/** The files of the forwarded message that are still attached, with their places in it. */
export const forwardedFiles = (mail: MailDraft, suggestion: MailSuggestion | undefined) =>
  (mail.action === 'forward' ? (suggestion?.files ?? []) : [])
    .map((file, index) => ({ file, index }))
    .filter(({ index }) => !mail.forward.removedFiles?.includes(index));

/** The part of the request that only an e-mail has. */
export function mailRequest({ mail, html }: Pick<ReplyDraft, 'mail' | 'html'>, suggestion: MailSuggestion): Reply {
  const { to, cc, bcc } = recipientsOf(mail, suggestion);
  const forward = mail.action === 'forward';
  return {
    cc,
    // The server's own subject may be longer than a request's.
    subject: editsOf(mail).subject?.trim() ?? '',
    mail: {
      to,
      bcc,
      html: isFormatted(parseRichText(html)) ? html : '',
      answeredNumber: suggestion.answeredNumber,
      forward,
      quoted: forward || (mail.quoted && suggestion.quotation !== ''),
      forwardedFileIndex: forwardedFiles(mail, suggestion).map((it) => it.index),
      signatureOmitted: mail.signatureOmitted,
    },
  };
}
