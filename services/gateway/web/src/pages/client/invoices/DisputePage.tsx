import './invoice.css';

import { useQuery, useQueryClient } from '@tanstack/react-query';
import { Link, useParams } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import {
  answerDispute,
  disputeQuery,
  disputesQuery,
  withdrawDispute,
  type Dispute,
} from '../../../api/billing/disputes';
import { documentQuery, type Issued } from '../../../api/billing/invoices';
import { absent } from '../../../api/problem';
import { useLanguage } from '../../../app/shell/Language';
import { Missing } from '../../../app/routes/Missing';
import { useMay } from '../../../app/session';
import { useTitle } from '../../../app/title';
import { useFormats, useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { Amount, useAmountIn } from '../../../parts/Amount';
import { Late } from '../../../parts/Late';
import { isOpen, useDisputeText } from '../../../report/billing/useDisputeText';
import { RecordedItems } from './RecordedItems';

/** One objection: the claim, what it is about, and the answer. */
export function DisputePage(): ReactNode {
  const t = useText();
  const { company, dispute: id } = useParams({ from: '/$company/disputes/$dispute' });
  useTitle(t('dispute.title'));
  const text = useDisputeText();
  const read = useQuery(disputeQuery(company, id));
  const dispute = read.data;
  const document = useQuery(documentQuery(company, dispute?.invoiceId ?? '', useLanguage().language));
  const invoice = document.data;
  if (absent(read.error)) return <Missing />;
  return (
    <main id="main" className="page dispute">
      <h1>{dispute ? text(dispute) : t('dispute.title')}</h1>
      <Late of={read.error ? read : document} />
      {dispute && (
        <>
          <About company={company} of={dispute} invoice={invoice} />
          {isOpen(dispute) && <DisputeActions company={company} of={dispute} />}
          <div className="columns-2">
            <Statement title={t('disputes.claim')} at={dispute.openedAtMs} text={dispute.claim} />
            <Statement
              title={t('dispute.answer')}
              at={dispute.closedAtMs}
              text={dispute.answer || t(isOpen(dispute) ? 'dispute.noAnswer' : 'dispute.withoutAnswer')}
            >
              {dispute.month && dispute.creditedMicros !== '0' && t('dispute.creditFollows')}
              {dispute.creditNoteId && (
                <Link to="/$company/invoices/$month" params={{ company, month: dispute.creditNoteId }}>
                  {t('dispute.creditNote')}
                </Link>
              )}
            </Statement>
          </div>
          <Evidence company={company} of={dispute} />
        </>
      )}
    </main>
  );
}

/** Where it is on the invoice, or among the charges of a month that has none yet. */
function About({ company, of, invoice }: { company: string; of: Dispute; invoice: Issued | undefined }): ReactNode {
  const t = useText();
  const { month } = useFormats();
  if (!invoice && !of.month) return null;
  const line = invoice?.lines.find((it) => it.lineId === of.lineId);
  return (
    <p className="lead">
      <Link
        to="/$company/invoices/$month"
        params={{ company, month: of.invoiceId || of.month }}
        search={{
          line: of.lineId,
          item: of.contactId ? of.evidence[0]?.itemId : undefined,
        }}
      >
        {invoice
          ? t('dispute.about', { number: invoice.number, month: month(invoice.month) })
          : t('dispute.running', { month: month(of.month) })}
      </Link>
      {line && `, ${line.name}`}
    </p>
  );
}

function Statement(props: { title: string; at: string; text: string; children?: ReactNode }): ReactNode {
  const { dayTime } = useFormats();
  return (
    <section>
      <h2>{props.title}</h2>
      {props.at !== '0' && <p className="small quiet">{dayTime(props.at)}</p>}
      <p className="said">{props.text}</p>
      {props.children && <p>{props.children}</p>}
    </section>
  );
}

/** The company takes it back, the operator answers. */
function DisputeActions({ company, of }: { company: string; of: Dispute }): ReactNode {
  const { currency } = of;
  const t = useText();
  const { money } = useFormats();
  const queries = useQueryClient();
  const [mayDispute, mayAnswer] = [useMay('dispute'), useMay('answer')];
  const amountIn = useAmountIn(currency);
  const done = async (request: Promise<unknown>) => {
    await request;
    await Promise.all([
      queries.invalidateQueries(disputeQuery(company, of.disputeId)),
      queries.invalidateQueries(disputesQuery(company)),
      queries.invalidateQueries({ queryKey: ['documents', company] }),
      queries.invalidateQueries({ queryKey: ['billing'] }),
    ]);
  };
  const answer = (fields: FormData) =>
    answerDispute(company, of.disputeId, {
      creditedMicros: amountIn(fields, 'credited'),
      answer: String(fields.get('answer')).trim(),
    });
  return (
    <div className="acts">
      {mayAnswer && (
        <Action
          title={t('dispute.reply')}
          effect={t(of.month ? 'dispute.replyEffectRunning' : 'dispute.replyEffect', {
            claimed: money(of.claimedMicros, currency),
          })}
          act={(_, fields) => done(answer(fields))}
          signed={false}
          main
        >
          <Amount name="credited" title={t('dispute.credited')} currency={currency} required />
          <label>
            {t('dispute.answer')}
            <textarea name="answer" required maxLength={2000} rows={4} />
          </label>
        </Action>
      )}
      {mayDispute && (
        <Action
          title={t('dispute.withdraw')}
          effect={t('dispute.withdrawEffect')}
          act={() => done(withdrawDispute(company, of.disputeId))}
          signed={false}
        />
      )}
    </div>
  );
}

/** The items as they were when it was opened. */
function Evidence({ company, of }: { company: string; of: Dispute }): ReactNode {
  const t = useText();
  const { number } = useFormats();
  const all = Number(of.evidenceCount);
  const shown = of.evidence.length;
  if (shown === 0) return null;
  return (
    <section>
      <h2>{t('dispute.evidence')}</h2>
      <p className="quiet">
        {shown < all ? t('dispute.first', { shown: number(shown), all: number(all) }) : t('dispute.asItWas')}
      </p>
      <RecordedItems company={company} label={t('dispute.evidence')} items={of.evidence} currency={of.currency} />
    </section>
  );
}
