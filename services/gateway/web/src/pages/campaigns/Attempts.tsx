import type { ReactNode } from 'react';

import type { Attempt } from '../../api/campaigns/campaigns';
import { useFormats, useText } from '../../i18n/text';
import { useCampaignWords, wordOf } from './words';

/** A lead's attempts, and why each was made. `evidence` adds what each permit recorded. */
export function Attempts({ of, evidence = false }: { of: Attempt[]; evidence?: boolean }): ReactNode {
  const t = useText();
  const word = useCampaignWords();
  const { dayTime, date, city } = useFormats();
  if (of.length === 0) return null;
  const recorded = (it: NonNullable<Attempt['evidence']>) =>
    t('campaign.find.permit', {
      rules: it.ruleSets.join(', '),
      revision: it.directoryRevision,
      times: it.localTimes
        .map((time, nth) => {
          const source = word('zoneSource', it.zoneSources[nth] ?? 'unrecorded').toLowerCase();
          return `${time.slice(11, 16)} ${city(/\[(.+)]/.exec(time)?.[1] ?? '')} (${source})`;
        })
        .join(', '),
      consent: it.consentAtMs ? date(it.consentAtMs) : '–',
    });
  return (
    <>
      <h3 className="foot">{t('campaign.find.attempts')}</h3>
      <ul className="checks small">
        {of.map((it) => (
          <li key={it.attemptId}>
            <span>
              <span className="quiet">{dayTime(it.permittedAtMs)}</span> {word('outcome', wordOf(it.outcome))}{' '}
              {it.wrapUpCode}
            </span>
            <span className="quiet">{word('cause', wordOf(it.evidence?.cause ?? ''))}</span>
          </li>
        ))}
      </ul>
      {evidence && (
        <details className="small">
          <summary>{t('campaign.find.evidence')}</summary>
          {of.map(
            (it) =>
              it.evidence && (
                <p key={it.attemptId} className="said">
                  <b>{dayTime(it.permittedAtMs)}</b> {recorded(it.evidence)}
                </p>
              ),
          )}
        </details>
      )}
    </>
  );
}
