import { useQueryClient } from '@tanstack/react-query';
import { useNavigate } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { disputesQuery, openDispute } from '../../../api/billing/disputes';
import type { Issued } from '../../../api/billing/invoices';
import type { InvoiceLine } from '../../../api/queries';
import { useMay } from '../../../app/session';
import { useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { Amount, amountIn } from '../../../parts/Amount';

interface Props {
  company: string;
  invoice: Issued;
  line: InvoiceLine;
  /** Absent when the whole line is meant. */
  contact?: string;
}

/** Objects to a line of an issued invoice, or to one call on it. */
export function DisputeThis({ company, invoice, line, contact = '' }: Props): ReactNode {
  const t = useText();
  const queries = useQueryClient();
  const navigate = useNavigate();
  const may = useMay('dispute');
  if (!may) return null;
  const act = async (fields: FormData) => {
    const wanted = {
      invoiceId: invoice.invoiceId,
      lineId: line.lineId,
      contactId: contact,
      claim: String(fields.get('claim')).trim(),
      claimedMicros: amountIn(fields, 'claimed'),
    };
    const { dispute } = await openDispute(company, wanted);
    void queries.invalidateQueries(disputesQuery(company));
    if (dispute) await navigate({ to: '/$company/disputes/$dispute', params: { company, dispute: dispute.disputeId } });
  };
  return (
    <Action
      title={t(contact ? 'dispute.call' : 'dispute.line')}
      effect={t('dispute.effect')}
      act={(_, it) => act(it)}
      signed={false}
    >
      <label>
        {t('dispute.claim')}
        <textarea name="claim" required maxLength={2000} rows={4} />
      </label>
      <Amount name="claimed" title={t('dispute.claimed')} currency={invoice.currency} />
    </Action>
  );
}
