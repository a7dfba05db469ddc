import './invoice.css';

import { useQuery, useQueryClient } from '@tanstack/react-query';
import { Link, useParams } from '@tanstack/react-router';
import { useMemo, type ReactNode } from 'react';

import {
  answerDispute,
  disputeQuery,
  disputesQuery,
  withdrawDispute,
  type Dispute,
} from '../../../api/billing/disputes';
import { documentQuery, type Issued } from '../../../api/billing/invoices';
import { useNames } from '../../../api/names';
import { absent } from '../../../api/problem';
import { useLanguage } from '../../../app/shell/Language';
import { Missing } from '../../../app/routes/Missing';
import { useMay } from '../../../app/session';
import { useTitle } from '../../../app/title';
import { duration } from '../../../format/duration';
import { exact, sum } from '../../../format/money';
import { useFormats, useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { Amount, amountIn } from '../../../parts/Amount';
import { DataTable, type Column } from '../../../parts/DataTable';
import { Late } from '../../../parts/Late';
import { isOpen, useDisputeText } from '../../../report/billing/useDisputeText';

type Item = Dispute['evidence'][number];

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
  const { currency } = of;
  const t = useText();
  const { moment, exactMoney, number } = useFormats();
  const name = useNames(company);
  const columns = useMemo(
    (): Column<Item>[] => [
      {
        id: 'ended',
        title: t('column.ended'),
        cell: (it) =>
          it.contactId ? (
            <Link to="/$company/calls/$contact" params={{ company, contact: it.contactId }} data-row="">
              {moment(it.occurredAtMs)}
            </Link>
          ) : (
            moment(it.occurredAtMs)
          ),
        by: (it) => Number(it.occurredAtMs),
      },
      { id: 'agent', title: t('column.agent'), cell: (it) => (it.agentId ? name(it.agentId) : '–') },
      { id: 'charged', title: t('column.charged'), cell: (it) => duration(Number(it.billedMs)), figure: true },
      {
        id: 'cost',
        title: t('column.cost'),
        cell: (it) => exactMoney(exact(it.exactAmount), currency),
        figure: true,
      },
    ],
    [t, company, moment, exactMoney, currency, name],
  );
  const all = Number(of.evidenceCount);
  const shown = of.evidence.length;
  if (shown === 0) return null;
  const total = exactMoney(sum(of.evidence.map((it) => exact(it.exactAmount))), currency);
  return (
    <section>
      <h2>{t('dispute.evidence')}</h2>
      <p className="quiet">
        {shown < all ? t('dispute.first', { shown: number(shown), all: number(all) }) : t('dispute.asItWas')}
      </p>
      <DataTable
        label={t('dispute.evidence')}
        columns={columns}
        rows={of.evidence}
        id={(it) => it.itemId}
        total={{ ended: t('items.all', { count: shown, number: number(shown) }), cost: total }}
      />
    </section>
  );
}
