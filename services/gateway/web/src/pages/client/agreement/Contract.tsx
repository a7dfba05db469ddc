import type { ReactNode } from 'react';

import type { Contracts, ContractVersion, Surcharge, Tariff } from '../../../api/billing/contracts';
import { useFormats, useText } from '../../../i18n/text';
import { useHolidayText } from '../../../report/holidayText';
import { weeklyHoursTexts } from '../../../report/weeklyHours';
import { Clauses, type Clause } from './Clauses';
import { Prices } from './Prices';

/** One version of a contract, whole: prices, surcharges, fees, minimum and service credits. */
export function Contract({ company, of, all }: { company: string; of: ContractVersion; all: Contracts }): ReactNode {
  const t = useText();
  const { date, city } = useFormats();
  const { tariff, currency } = of;
  const days = { version: of.version, from: date(of.fromMs), to: date(Number(of.toMs) - 1) };
  return (
    <section>
      <h2>{t(of.toMs === '0' ? 'contract.since' : 'contract.between', days)}</h2>
      <p className="quiet">
        {t('contract.lead', { zone: city(tariff?.timeZone || all.timeZone) })}{' '}
        {t(of.pricedPer === 'PRICED_PER_SEGMENT' ? 'contract.perSegment' : 'contract.perContact')}
      </p>
      {tariff && (
        <>
          <Prices company={company} of={tariff.prices} currency={currency} />
          <Surcharges of={tariff} calendars={all.calendars} />
          <Fees of={tariff} currency={currency} />
          <Credits of={tariff} />
        </>
      )}
    </section>
  );
}

function Surcharges({ of, calendars }: { of: Tariff; calendars: Contracts['calendars'] }): ReactNode {
  const t = useText();
  const formats = useFormats();
  const { shortPercent } = formats;
  const holidayText = useHolidayText();
  const clause = (it: Surcharge): Clause => {
    const hours = weeklyHoursTexts(it.hours, t, formats);
    const closed = calendars.find((calendar) => calendar.calendarId === it.calendarId)?.closedDates ?? [];
    const dates = [...new Set([...it.dates, ...closed])].toSorted().map(holidayText);
    return {
      name: it.name,
      value: <b>{`${it.basisPoints < 0 ? '−' : '+'}${shortPercent(Math.abs(it.basisPoints) / 10_000)}`}</b>,
      rules: [
        hours.length > 0 && t('surcharge.hours', { hours: hours.join('; ') }),
        dates.length > 0 && t('surcharge.dates', { dates: dates.join(', ') }),
        dates.length === 0 && it.calendarId !== '' && t('surcharge.noDates'),
        dates.length === 0 && it.calendarId === '' && hours.length === 0 && t('surcharge.always'),
      ],
    };
  };
  const combined = of.surchargesCombined === 'COMBINED_ADDED' ? 'surcharge.added' : 'surcharge.highest';
  return (
    <Clauses
      title={t('surcharge.title')}
      of={of.surcharges.map(clause)}
      note={of.surcharges.length > 1 && t(combined)}
    />
  );
}

function Fees({ of: { fees, minimum }, currency }: { of: Tariff; currency: string }): ReactNode {
  const t = useText();
  const { price, number } = useFormats();
  const clauses = fees.map((it): Clause => ({
    name: it.name,
    value: (
      <b>{`${it.unitCount === 1 ? '' : `${number(it.unitCount)} × `}${price(it.price?.amountMicros ?? '0', currency)}`}</b>
    ),
    rules: it.due === 'DUE_ONCE' ? [t('fee.once')] : [t('fee.monthly'), t(it.prorated ? 'fee.prorated' : 'fee.inFull')],
  }));
  if (minimum?.amount && minimum.amount.amountMicros !== '0') {
    clauses.push({
      name: t(minimum.period === 'MINIMUM_PERIOD_QUARTER' ? 'minimum.quarter' : 'minimum.month'),
      value: <b>{price(minimum.amount.amountMicros, currency)}</b>,
      rules: [
        t(minimum.afterCredits ? 'minimum.afterCredits' : 'minimum.beforeCredits'),
        t(minimum.prorated ? 'fee.prorated' : 'fee.inFull'),
      ],
    });
  }
  return <Clauses title={t('fee.title')} of={clauses} />;
}

function Credits({ of }: { of: Tariff }): ReactNode {
  const t = useText();
  const { shortPercent, list, number } = useFormats();
  const share = (basisPoints: number) => shortPercent(basisPoints / 10_000);
  const clauses = of.credits.map((it): Clause => ({
    name: t(it.bonus ? 'line.bonus' : 'line.credit', { name: it.term }),
    value: <b>{t('credit.rate', { rate: `${it.bonus ? '+' : '−'}${share(it.pointBasisPoints)}` })}</b>,
    rules: [
      t(it.bonus ? 'credit.above' : 'credit.below'),
      t(it.wholePoints ? 'credit.wholePoints' : 'credit.fractions'),
      it.prices.length > 0 ? t('credit.ofPrices', { prices: list(it.prices) }) : t('credit.ofAll'),
      of.minimum !== undefined && t(of.creditsIncludeTopUp ? 'credit.withTopUp' : 'credit.withoutTopUp'),
      it.limitBasisPoints > 0 && t('credit.limit', { share: share(it.limitBasisPoints) }),
      it.contactCountMax > 0 && t('credit.contactsMax', { count: number(it.contactCountMax) }),
    ],
  }));
  const limit = of.creditLimitBasisPoints;
  return (
    <Clauses
      title={t('credit.title')}
      of={clauses}
      note={limit > 0 && t('credit.totalLimit', { share: share(limit) })}
    />
  );
}
