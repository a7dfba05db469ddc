import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import type { Row, Section, Statement } from '../../../api/billing/reconciliation';
import type { InvoiceLine } from '../../../api/queries';
import { useFormats, useText } from '../../../i18n/text';
import { undecided } from '../../../report/billing/bill';
import { useLineText } from '../../../report/billing/lineText';
import { isStep } from './rows';
import { useRowText } from './useRowText';

interface Props {
  statement: Statement;
  section: Section;
  /** The row whose contacts are shown. */
  opened: string | undefined;
}

/** One price: from the counted quantity to the billed one, and from there to the amounts of its lines. */
export function PriceSection({ statement, section, opened }: Props): ReactNode {
  const t = useText();
  const { dayTime, number } = useFormats();
  const text = useRowText();
  const title = text.title(section);
  const billed = section.rows.find((it) => it.kind === 'billed');
  const versions = new Set(statement.sections.map((it) => `${it.contractId}/${it.version}`));
  const dates = { version: section.version, from: dayTime(section.fromMs), to: dayTime(section.toMs) };
  return (
    <section className="price">
      <h2>{title}</h2>
      {versions.size > 1 && <p className="quiet">{t('reconciliation.version', dates)}</p>}
      {section.source === 'ledger' && <p className="quiet">{t('reconciliation.ledger')}</p>}
      <table className="data steps" aria-label={title}>
        <thead>
          <tr>
            <th scope="col">{t('reconciliation.step')}</th>
            <th scope="col" className="r wide">
              {t('reconciliation.entries')}
            </th>
            <th scope="col" className="r">
              {t(section.timed ? 'reconciliation.time' : 'reconciliation.pieces')}
            </th>
          </tr>
        </thead>
        <tbody>
          {section.rows.map((row) => (
            <tr key={row.row} data-kind={row.kind} aria-selected={row.row === opened || undefined}>
              <td>
                <RowLink row={row}>{text.label(row, section)}</RowLink>
              </td>
              <td className="r wide">{number(row.entryCount)}</td>
              <td className="r">{text.quantity(row, section.timed, isStep(row))}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {billed && section.timed && section.lines.length > 0 && (
        <p className="quiet minutes">
          {t('reconciliation.billedMinutes', { minutes: number(Number(billed.durationMs) / 60_000) })}
        </p>
      )}
      <Lines statement={statement} lines={section.lines} />
    </section>
  );
}

/** The lines that charge no quantity of work, and the total. */
export function OtherLines({ statement }: { statement: Statement }): ReactNode {
  const t = useText();
  const { money } = useFormats();
  if (!statement.currency) return null;
  return (
    <section className="price">
      {statement.otherLines.length > 0 && (
        <>
          <h2>{t('reconciliation.other')}</h2>
          <p className="quiet">{t('reconciliation.otherAbout')}</p>
          <Lines statement={statement} lines={statement.otherLines} />
        </>
      )}
      <dl className="sums">
        <dt className="total">{t('invoice.beforeTax')}</dt>
        <dd className="total">{money(statement.netMicros, statement.currency)}</dd>
      </dl>
    </section>
  );
}

function Lines({ statement, lines }: { statement: Statement; lines: InvoiceLine[] }): ReactNode {
  const t = useText();
  const { money } = useFormats();
  const text = useLineText(statement.currency);
  const params = { company: statement.companyId, month: statement.invoiceId || statement.month };
  if (lines.length === 0) return null;
  return (
    <ul className="charges">
      {lines.map((it) => (
        <li key={it.lineId}>
          <Link to="/$company/invoices/$month" params={params} search={{ line: it.lineId }}>
            {it.name}
          </Link>
          <span className="quiet">{!undecided(it) && text.formula(it)}</span>
          <b className="money">{undecided(it) ? t('line.undecided') : money(it.amountMicros, statement.currency)}</b>
        </li>
      ))}
    </ul>
  );
}

/** Opens the contacts of a row, if it has any. */
export function RowLink({ row, children }: { row: Row; children: ReactNode }): ReactNode {
  if (row.entryCount === '0') return children;
  return (
    <Link to="." search={(old) => ({ ...old, row: row.row })}>
      {children}
    </Link>
  );
}
