import { useState, type ReactNode } from 'react';

import type { MailSuggestion } from '../../../api/desk/threads';
import { useText } from '../../../i18n/text';
import type { MailDraft } from '../thread/replyDrafts';

interface Props {
  mail: MailDraft;
  suggestion: MailSuggestion;
  change: (mail: MailDraft) => void;
}

/** What the server puts below the text: the signature and the quotation. */
export function MailFooter({ mail, suggestion: { signature, quotation }, change }: Props): ReactNode {
  const t = useText();
  const [unfolded, setUnfolded] = useState(false);
  const forward = mail.action === 'forward';
  return (
    <>
      {signature && (
        <div className="mail-addition">
          <p dir="auto" className={mail.signatureOmitted ? 'omitted' : ''}>
            {signature}
          </p>
          <label className="small quiet">
            <input
              type="checkbox"
              checked={!mail.signatureOmitted}
              onChange={({ target }) => change({ ...mail, signatureOmitted: !target.checked })}
            />
            {t('mail.signature')}
          </label>
        </div>
      )}
      {quotation && (
        <div className="small quiet mail-addition quotation">
          <p dir="auto" className={`${unfolded ? '' : 'cut'} ${forward || mail.quoted ? '' : 'omitted'}`}>
            {unfolded ? quotation : quotation.slice(0, 200).replace(/^>+/gm, '')}
          </p>
          <button type="button" className="link" aria-expanded={unfolded} onClick={() => setUnfolded(!unfolded)}>
            {t(unfolded ? 'mail.fold' : 'mail.unfold')}
          </button>
          {!forward && (
            <label>
              <input
                type="checkbox"
                checked={mail.quoted}
                onChange={({ target }) => change({ ...mail, quoted: target.checked })}
              />
              {t('mail.quote')}
            </label>
          )}
        </div>
      )}
    </>
  );
}
