import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import type { CallCheck } from '../../api/campaigns/campaigns';
import { useFormats, useText } from '../../i18n/text';
import { useCampaignWords, wordOf } from './words';

/** The gate's decisions on manual calls and scheduled callbacks to a number. */
export function CallChecks({ company, of }: { company: string; of: CallCheck[] }): ReactNode {
  const t = useText();
  const word = useCampaignWords();
  const { dayTime } = useFormats();
  if (of.length === 0) return null;
  return (
    <section aria-label={t('campaign.gate.title')}>
      <h3>{t('campaign.gate.title')}</h3>
      <ul className="checks small">
        {of.map(({ checkedAtMs, contactId, stage, rule, customerRequested }) => (
          <li key={`${checkedAtMs} ${contactId} ${stage}`}>
            <div>
              {contactId ? (
                <Link to="/$company/calls/$contact" params={{ company, contact: contactId }}>
                  {dayTime(checkedAtMs)}
                </Link>
              ) : (
                dayTime(checkedAtMs)
              )}
              <p className="quiet">{t('campaign.gate.stage', { stage: wordOf(stage) })}</p>
            </div>
            {rule ? (
              <span className="missed">{t('campaign.gate.refused', { rule: word('check', rule) })}</span>
            ) : (
              <span>{t(customerRequested ? 'campaign.gate.requested' : 'campaign.gate.allowed')}</span>
            )}
          </li>
        ))}
      </ul>
    </section>
  );
}
