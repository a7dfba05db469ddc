import { useQueryClient } from '@tanstack/react-query';
import { useNavigate } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { disputesQuery, openDispute } from '../../../api/billing/disputes';
import { useMay } from '../../../app/session';
import { useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { Amount, useAmountIn } from '../../../parts/Amount';

interface Props {
  company: string;
  /** Without an invoice, the month's standing invoice is meant, or its running charges. */
  bill: { month: string; currency: string; issued?: { invoiceId: string } | null };
  line: string;
  /** Absent when the whole line is meant. */
  contact?: string;
}

/** Objects to a line of an invoice or of the running month, or to one call on it. */
export function DisputeThis({ company, bill, line, contact = '' }: Props): ReactNode {
  const t = useText();
  const queries = useQueryClient();
  const navigate = useNavigate();
  const may = useMay('dispute');
  const amountIn = useAmountIn(bill.currency);
  if (!may) return null;
  const act = async (fields: FormData) => {
    const wanted = {
      ...(bill.issued ? { invoiceId: bill.issued.invoiceId } : { month: bill.month }),
      lineId: line,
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
      <Amount name="claimed" title={t('dispute.claimed')} currency={bill.currency} />
    </Action>
  );
}
