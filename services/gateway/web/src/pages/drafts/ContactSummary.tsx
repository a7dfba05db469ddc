import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { useResultNames } from '../../api/names';
import { requestSummary, summaryQuery, useMayHaveDrafts } from '../../api/quality/drafts';
import { useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { DraftMark } from './DraftMark';
import { SummaryRequest } from './SummaryRequest';

/** A model's summary on a contact's page, where it stays unchecked. */
export function ContactSummary({ company, contact }: { company: string; contact: string }): ReactNode {
  const t = useText();
  const [queries, resultName] = [useQueryClient(), useResultNames(company)];
  const query = summaryQuery(company, contact);
  const read = useQuery({ ...query, enabled: useMayHaveDrafts(company) });
  const request = useMutation({
    mutationFn: () => requestSummary(company, contact),
    onSuccess: (summary) => queries.setQueryData(query.queryKey, summary),
  });
  const summary = read.data;
  if (!summary || summary.state === 'DRAFT_STATE_UNAVAILABLE') return null;
  return (
    <section className="contact-summary" aria-label={t('drafts.summary')}>
      <h2>{t('drafts.summary')}</h2>
      {summary.state === 'DRAFT_STATE_READY' && (
        <div className="draft-card">
          <p className="small quiet">
            <DraftMark /> {t('drafts.unchecked')}
          </p>
          <p className="token">{summary.text}</p>
          {summary.wrapUpCode && (
            <p className="token">
              <span className="quiet">{t('drafts.result')}:</span> {resultName(summary.wrapUpCode)}
            </p>
          )}
        </div>
      )}
      <SummaryRequest of={summary} request={request} />
      <Late of={read} />
    </section>
  );
}
