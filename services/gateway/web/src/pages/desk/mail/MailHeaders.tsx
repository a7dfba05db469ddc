import type { ReactNode } from 'react';

import type { MailSuggestion } from '../../../api/desk/threads';
import { useText } from '../../../i18n/text';
import type { MailDraft } from '../thread/replyDrafts';
import { includesAddress } from './addresses';
import { AddressField } from './AddressField';
import { chipsOf, editsOf, RECIPIENT_FIELDS, recipientsOf, subjectOf, withEdits } from './mailDraft';

interface Props {
  mail: MailDraft;
  suggestion: MailSuggestion | undefined;
  change: (mail: MailDraft) => void;
}

/** To, Cc, Bcc and the subject. */
export function MailHeaders({ mail, suggestion, change }: Props): ReactNode {
  const t = useText();
  const { typed } = editsOf(mail);
  const { all } = recipientsOf(mail, suggestion);
  const bounced = (mail.action !== 'forward' && suggestion?.bounced.filter((it) => !includesAddress(all, it))) || [];
  const addBounced = () => change(withEdits(mail, { to: [...chipsOf(mail, suggestion, 'to'), ...bounced] }));
  return (
    // An edit before the suggestion has come would take the place of its recipients.
    <fieldset disabled={!suggestion}>
      {RECIPIENT_FIELDS.map((field) => (
        <AddressField
          key={field}
          name={field}
          label={t(`thread.${field}`)}
          chips={chipsOf(mail, suggestion, field)}
          typed={typed?.[field] ?? ''}
          known={suggestion?.knownAddresses}
          change={(text, chips) =>
            change(withEdits(mail, { typed: { ...typed, [field]: text }, ...(chips && { [field]: chips }) }))
          }
        >
          {field === 'to' && suggestion && (
            <span className="small quiet">{t('mail.from', { address: suggestion.fromAddress })}</span>
          )}
          {field === 'cc' && bounced.length > 0 && (
            <span className="small quiet" title={bounced.join(', ')}>
              {t('mail.bounced', { count: bounced.length })}{' '}
              <button type="button" className="link" onClick={addBounced}>
                {t('mail.addBounced', { count: bounced.length })}
              </button>
            </span>
          )}
        </AddressField>
      ))}
      <label className="mail-row">
        <span>{t('desk.subject')}:</span>
        <input
          dir="auto"
          autoComplete="off"
          maxLength={300}
          placeholder={suggestion?.[mail.action === 'forward' ? 'forwardSubject' : 'replySubject']}
          value={subjectOf(mail, suggestion)}
          onChange={({ target }) => change(withEdits(mail, { subject: target.value }))}
        />
      </label>
    </fieldset>
  );
}
