import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { usageQuery, type DraftUsage } from '../../../api/quality/drafts';
import { useMay } from '../../../app/session';
import { useFormats, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { textOf } from '../changes/edits';
import { CountField, TextField, TickField } from '../fields/Fields';
import { More } from '../fields/Groups';
import { Part, useBound, usePlace, valueAt } from '../fields/scope';

const FIRST_TOKEN_LIMIT = 5_000_000;

/** The present company's consent to drafts by a language model, and this month's usage. */
export function DraftFields(): ReactNode {
  const t = useText();
  const { item } = usePlace();
  const consent = useBound('drafts').value;
  const read = useQuery({ ...usageQuery(item.key), enabled: useMay('quality') && Boolean(item.saved) });
  const server = read.data?.server;
  const otherHost = consent && server && server.toLowerCase() !== textOf(valueAt(consent, ['server'])).toLowerCase();
  return (
    <More title={t('setup.key.drafts')} keys="drafts">
      {/* The consent begins with the operator's server, so it waits for the first answer. */}
      <fieldset className="whole" disabled={read.isLoading && read.failureCount === 0}>
        <TickField
          k="drafts"
          label={t('drafts.consent')}
          on={{ server: server ?? '', summaries: true, monthly_tokens: FIRST_TOKEN_LIMIT }}
        />
        <p className="small quiet">{t('drafts.consentNote')}</p>
        <p role="status" className="small missed token">
          {server === '' ? t('drafts.noServer') : otherHost && t('drafts.otherServer', { server })}
        </p>
        <Late of={read} />
      </fieldset>
      {consent && (
        <Part at="drafts">
          <TextField k="server" required />
          <CountField k="monthly_tokens" required />
          <div className="whole">
            <TickField k="summaries" />
            <TickField k="evaluations" />
          </div>
        </Part>
      )}
      {read.data && (consent || read.data.tokenCount !== '0') && <Usage of={read.data} />}
    </More>
  );
}

function Usage({ of }: { of: DraftUsage }): ReactNode {
  const t = useText();
  const { number } = useFormats();
  const [used, limit] = [number(of.tokenCount), of.tokenCountMax === '0' ? 'none' : number(of.tokenCountMax)];
  return (
    <div className="whole small">
      <p>{t('drafts.usage', { used, limit, summaries: of.summaryCount, evaluations: of.evaluationCount })}</p>
      {of.failures.map(({ failure, draftCount: count }) => (
        <p key={failure} className="quiet">
          {t('drafts.failures', { count, cause: t('drafts.failure', { failure }) })}
        </p>
      ))}
    </div>
  );
}
