import '../../campaigns/campaigns.css';

import type { ReactNode } from 'react';

import type { Lead } from '../../../api/campaigns/campaigns';
import { phone } from '../../../format/names';
import { useText } from '../../../i18n/text';

/** A lead's cells, and its numbers if it has several or a wrong one. */
export function LeadRow({ of }: { of: Lead }): ReactNode {
  const t = useText();
  const numbers = of.numbers.length > 1 ? of.numbers : of.wrongNumbers;
  return (
    <dl className="pairs">
      {of.cells
        .filter((it) => it.text)
        .map((it) => (
          <div key={it.column}>
            <dt>{it.column}</dt>
            <dd className="token">{it.text}</dd>
          </div>
        ))}
      {numbers.map((it) => {
        const wrong = of.wrongNumbers.includes(it);
        return (
          <div key={it}>
            <dt>{t(wrong ? 'campaign.desk.wrongNumber' : 'desk.number')}</dt>
            <dd>{wrong ? <s className="missed">{phone(it)}</s> : phone(it)}</dd>
          </div>
        );
      })}
    </dl>
  );
}
