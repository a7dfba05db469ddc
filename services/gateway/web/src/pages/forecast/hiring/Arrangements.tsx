import type { ReactNode } from 'react';

import { useNames } from '../../../api/names';
import type { Arrangement, ArrangementMonth, HiringPlan } from '../../../api/workforce/hiring';
import { Text, useText } from '../../../i18n/text';
import { DataTable, type Column } from '../../../parts/DataTable';
import { HOUR_MS, total, totalMicros, usePlanFormats } from './figures';

const lends = (it: Arrangement) => it.kind === 'ARRANGEMENT_KIND_LENDING';

/** Overflow, lending and common agents. Lending comes first, because it can put a client at risk. */
export function Arrangements({ of: { arrangements, currency } }: { of: HiringPlan }): ReactNode {
  const t = useText();
  if (arrangements.length === 0) return null;
  const ordered = arrangements.toSorted((one, other) => Number(lends(other)) - Number(lends(one)));
  return (
    <section>
      <h2>{t('hiring.shared')}</h2>
      {ordered.length > 1 && <p className="quiet">{t('hiring.notAdditive')}</p>}
      {ordered.map((it) => (
        <Shared key={arrangements.indexOf(it)} of={it} currency={currency} />
      ))}
    </section>
  );
}

function Shared({ of, currency }: { of: Arrangement; currency: string }): ReactNode {
  const t = useText();
  const name = useNames();
  const { list, fte, money } = usePlanFormats();
  const columns = useColumns(of, currency);
  const { kind } = of;
  const partners = list(of.partnerCompanyIds.map(name));
  const title = t('hiring.kind', { kind, client: name(of.companyId), queue: name(of.queueId), partners });
  const months = of.months.filter((it) => !of.queueId || Number(it.contactCount) > 0);
  const hours = Math.round(total(months, (it) => it.savedMs) / HOUR_MS);
  // The sentence has the sign in words.
  const sign = hours < 0 ? -1 : 1;
  const saving = {
    against: t('hiring.against', { kind }),
    count: months.length,
    hours: hours * sign,
    fte: fte((total(months, (it) => it.savedHundredths) * sign) / months.length),
    priced: String(Boolean(currency)),
    pay: money(String(BigInt(totalMicros(months, (it) => it.savedMicros)) * BigInt(sign)), currency),
  };
  const sentence = hours === 0 ? 'hiring.savesNothing' : hours > 0 ? 'hiring.saves' : 'hiring.costs';
  return (
    <article>
      <h3>{title}</h3>
      {lends(of) && <Risks of={of} />}
      <p>{months.length > 0 ? <Text id={sentence} values={saving} /> : t('hiring.idle')}</p>
      {months.length > 0 && (
        <details open={lends(of) && months.some((it) => it.risk !== 'LENDER_RISK_NONE')}>
          <summary>{t('hiring.months')}</summary>
          <DataTable label={title} columns={columns} rows={months} id={(it) => it.month} />
          {lends(of) && <p className="said small quiet">{t('hiring.spareHow')}</p>}
        </details>
      )}
    </article>
  );
}

function Risks({ of: { months, companyId, guarded } }: { of: Arrangement }): ReactNode {
  const t = useText();
  const client = useNames()(companyId);
  const { list, month } = usePlanFormats();
  /** Consecutive months are one span. */
  const spans = (risk: ArrangementMonth['risk']) =>
    months.flatMap((it, nth) => {
      if (it.risk !== risk || months[nth - 1]?.risk === risk) return [];
      const last = months.find((_, later) => later >= nth && months[later + 1]?.risk !== risk) ?? it;
      return last === it ? month(it.month) : t('hiring.span', { first: month(it.month), last: month(last.month) });
    });
  const [always, unhired] = [spans('LENDER_RISK_WITH_HIRES'), spans('LENDER_RISK_WITHOUT_HIRES')];
  return (
    <>
      {always.length > 0 && (
        <p className="short missed">{t('hiring.riskWithHires', { client, months: list(always) })}</p>
      )}
      {unhired.length > 0 && <p>{t('hiring.riskWithoutHires', { client, months: list(unhired) })}</p>}
      {always.length + unhired.length === 0 && <p>{t('hiring.noRisk', { client })}</p>}
      {!guarded && <p>{t('hiring.unguarded', { client })}</p>}
    </>
  );
}

function useColumns(of: Arrangement, currency: string): Column<ArrangementMonth>[] {
  const t = useText();
  const { fte, hours, money, number, shortMonth } = usePlanFormats();
  const figure = (
    id: 'calls' | `${'added' | 'lent' | 'spare' | 'saved'}Hours` | 'savedFte' | 'savedPay',
    cell: (row: ArrangementMonth) => string,
    wide = false,
  ) => ({ id, title: t(`hiring.${id}`), cell, figure: true, wide });
  const risk = (it: ArrangementMonth) => (
    <span className={it.risk === 'LENDER_RISK_WITH_HIRES' ? 'short missed' : undefined}>
      {t('hiring.riskOf', { risk: it.risk })}
    </span>
  );
  const lending = lends(of);
  return [
    { id: 'month', title: t('hiring.month'), cell: (it: ArrangementMonth) => shortMonth(it.month) },
    lending && { id: 'risk', title: t('hiring.risk'), cell: risk },
    lending && figure('lentHours', (it) => hours(it.neededMs)),
    lending && figure('spareHours', (it) => hours(it.spareMs)),
    of.queueId !== '' && figure('calls', (it) => number(it.contactCount)),
    of.kind === 'ARRANGEMENT_KIND_OVERFLOW_FROM_CLIENT' && figure('addedHours', (it) => hours(it.neededMs), true),
    figure('savedHours', (it) => hours(it.savedMs)),
    figure('savedFte', (it) => fte(it.savedHundredths), true),
    currency !== '' && figure('savedPay', (it) => (it.savedMicros ? money(it.savedMicros, currency) : '–'), lending),
  ].filter((it) => it !== false);
}
