import { useQuery, useQueryClient } from '@tanstack/react-query';
import { Fragment, useState, type ReactNode } from 'react';

import { cancelInvoice, creditInvoice, issueInvoice, markPaid } from '../../api/billing/billing';
import { documentQuery, documentsQuery, previewQuery, type Issued } from '../../api/billing/invoices';
import { useNow } from '../../app/now';
import { useSession } from '../../app/session';
import { useLanguage } from '../../app/shell/Language';
import { dayOf } from '../../format/time';
import { ServerText, useFormats, useText } from '../../i18n/text';
import { Action } from '../../parts/Action';
import { Amount, useAmountIn } from '../../parts/Amount';
import { DayField } from '../../parts/DateField';
import { Late } from '../../parts/Late';
import { Refusal } from '../../parts/Why';

/** Reads the client's documents again after a command, also after a failed one: a timeout does not mean that nothing was issued. */
function useRefreshing(company: string): (command: Promise<unknown>) => Promise<unknown> {
  const queries = useQueryClient();
  return (command) =>
    command.finally(() => {
      for (const kind of ['document', 'preview']) void queries.invalidateQueries({ queryKey: [kind, company] });
      void queries.invalidateQueries(documentsQuery(company));
      void queries.invalidateQueries({ queryKey: ['billing'] });
    });
}

export function IssueInvoice(props: { company: string; companyName: string; month: string }): ReactNode {
  const { company, companyName, month } = props;
  const t = useText();
  const refreshing = useRefreshing(company);
  const issue = async (fields: FormData) => {
    if (!fields.has('previewed')) throw new Refusal(t('billing.previewFirst'));
    await refreshing(issueInvoice(company, month, fields.has('withoutFigures')));
  };
  return (
    <Action
      title={t('billing.issue')}
      about={companyName}
      effect={t('billing.issueEffect')}
      act={(_, fields) => issue(fields)}
      signed={false}
    >
      <Preview company={company} month={month} />
    </Action>
  );
}

function Preview({ company, month }: { company: string; month: string }): ReactNode {
  const t = useText();
  const { money } = useFormats();
  const read = useQuery(previewQuery(company, month, useLanguage().language));
  const { invoice, problems = [], openSessionsMicros = '0' } = read.data ?? {};
  if (read.error) return <Late of={read} />;
  if (!invoice || !read.isFetchedAfterMount) return <p className="quiet">{t('billing.loading')}</p>;
  const row = (key: string, title: string, micros: string, className = '') => (
    <Fragment key={key}>
      <dt className={className}>{title}</dt>
      <dd className={className}>{invoice.currency ? money(micros, invoice.currency) : '–'}</dd>
    </Fragment>
  );
  return (
    <>
      <input type="hidden" name="previewed" />
      <dl className="sums">
        {invoice.lines.map((line) => row(line.lineId, line.name, line.amountMicros))}
        {row('net', t('billing.net'), invoice.netMicros, 'total')}
        {row('tax', t('billing.tax'), invoice.taxMicros)}
        {row('total', t('billing.total'), invoice.totalMicros, 'total')}
      </dl>
      {openSessionsMicros !== '0' && (
        <p className="missed">
          {t('billing.openSessions', { amount: invoice.currency ? money(openSessionsMicros, invoice.currency) : '–' })}
        </p>
      )}
      {problems.length > 0 && (
        <>
          <ul className="missed">
            {problems.map((it) => (
              <li key={it}>
                <ServerText of={it} />
              </li>
            ))}
          </ul>
          <label className="choice">
            <input type="checkbox" name="withoutFigures" />
            {t('billing.withoutFigures')}
          </label>
        </>
      )}
    </>
  );
}

function Reason(): ReactNode {
  return (
    <label>
      {useText()('billing.reason')}
      <input name="why" required maxLength={200} autoComplete="off" />
    </label>
  );
}

const reasonIn = (fields: FormData) => String(fields.get('why')).trim();

/** Marks an invoice as paid, or takes a mistaken mark back. */
export function MarkPaid({ of }: { of: Issued }): ReactNode {
  const t = useText();
  const { zone, money } = useFormats();
  const today = dayOf(useNow(60_000), useSession().timeZone || zone).toString();
  const refreshing = useRefreshing(of.companyId);
  const mark = (payment: Parameters<typeof markPaid>[2]) => refreshing(markPaid(of.companyId, of.invoiceId, payment));
  const overpaid = of.overpaidMicros !== '0';
  const amount = money(overpaid ? of.overpaidMicros : of.outstandingMicros, of.currency);
  const unpaid = of.paidOn && (
    <Action
      title={t('billing.markUnpaid')}
      about={of.number}
      effect={t('billing.markUnpaidEffect')}
      act={() => mark({ unpaid: true })}
      signed={false}
    />
  );
  if (unpaid && !overpaid && of.outstandingMicros === '0') return unpaid;
  const paid = (
    <Action
      title={t(overpaid ? 'billing.markSettled' : 'billing.markPaid')}
      about={of.number}
      effect={t(overpaid ? 'billing.markSettledEffect' : 'billing.markPaidEffect', { client: of.buyerName, amount })}
      act={(_, fields) =>
        mark({ paidOn: String(fields.get('day')), reference: String(fields.get('reference')).trim() })
      }
      signed={false}
    >
      <DayField label={t('billing.paidOn')} name="day" isRequired max={today} defaultValue={today} />
      <label>
        {t('billing.reference')}
        <input name="reference" maxLength={100} autoComplete="off" />
      </label>
    </Action>
  );
  return (
    <>
      {paid}
      {unpaid}
    </>
  );
}

export function CancelInvoice({ of }: { of: Issued }): ReactNode {
  const t = useText();
  const refreshing = useRefreshing(of.companyId);
  return (
    <Action
      title={t('billing.cancel')}
      about={of.number}
      effect={t('billing.cancelEffect', { client: of.buyerName })}
      act={(_, fields) => refreshing(cancelInvoice(of.companyId, of.invoiceId, reasonIn(fields)))}
      signed={false}
    >
      <Reason />
    </Action>
  );
}

export function CreditInvoice({ of }: { of: Issued }): ReactNode {
  const t = useText();
  const refreshing = useRefreshing(of.companyId);
  const amountIn = useAmountIn(of.currency);
  const credit = async (fields: FormData) => {
    const [lineId, amountMicros] = [String(fields.get('line') ?? ''), amountIn(fields, 'amount')];
    const request = {
      credits: [{ lineId, amountMicros }],
      reason: reasonIn(fields),
      requestKey: String(fields.get('key')),
    };
    await refreshing(creditInvoice(of.companyId, of.invoiceId, request));
  };
  return (
    <Action
      title={t('billing.credit')}
      about={of.number}
      effect={t('billing.creditEffect', { client: of.buyerName })}
      act={(_, fields) => credit(fields)}
      signed={false}
    >
      <CreditFields of={of} />
    </Action>
  );
}

/** Mounted when the dialog opens, so that a request that is sent again from it has the same key. */
function CreditFields({ of }: { of: Issued }): ReactNode {
  const t = useText();
  const { money } = useFormats();
  const read = useQuery(documentQuery(of.companyId, of.invoiceId, useLanguage().language));
  const [key] = useState(() => `portal-${crypto.getRandomValues(new Uint32Array(2)).join('-')}`);
  return (
    <>
      <input type="hidden" name="key" value={key} />
      <Late of={read} />
      <label>
        {t('billing.line')}
        <select name="line" required>
          {read.data?.lines
            .filter((line) => BigInt(line.amountMicros) > 0n)
            .map((line) => (
              <option key={line.lineId} value={line.lineId}>
                {line.name}: {money(line.amountMicros, of.currency)}
              </option>
            ))}
        </select>
      </label>
      <Amount name="amount" title={t('billing.amount')} currency={of.currency} required />
      <Reason />
    </>
  );
}
