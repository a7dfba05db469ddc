import { Link, useNavigate } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import type { Term, TermValue } from '../../../api/reports/reporting';
import { useNow } from '../../../app/now';
import { AgainstAgreed } from '../../../charts/AgainstAgreed';
import { dayOf, startOfStep, startsOfSteps } from '../../../format/time';
import { useFormats, useText } from '../../../i18n/text';
import { displayed } from '../../../report/figures/terms';
import type { JudgedMonth } from './judged';

/** Fewer make no picture. */
const DAYS_MIN = 3;

const share = (of: TermValue | undefined) => (of ? of.basisPoints / 10_000 : null);

/** The service level of each day, by the term's own definition, against the agreed one. A day opens its explanation. */
export function Month(props: { company: string; term: Term; month: JudgedMonth; zone: string }): ReactNode {
  const { company, term, month, zone } = props;
  const t = useText();
  const { percent, shortPercent, locale, zone: viewZone } = useFormats();
  const navigate = useNavigate();
  const now = useNow(60_000);
  if (term.days.length < DAYS_MIN) return null;
  const known = new Map(term.days.map((it) => [Number(it.fromMs), it]));
  // The running value and its forecast fit the chart only when the term's period is the month.
  const monthly = term.period === 'month';
  const expected = monthly && !month.past ? term.expected : undefined;
  const agreed = share(term.agreed) ?? 0;
  const bars = startsOfSteps(month.from, month.to, 'day', zone, locale).map((from) => ({
    key: from,
    tick: String(dayOf(from, zone).day),
    level: share(known.get(from)?.value),
    soFar: monthly ? share(known.get(from)?.soFar) : null,
    weight: Number(known.get(from)?.value?.denominator ?? 0),
  }));
  const explanation = (from: number) => {
    const day = dayOf(from, zone).toString();
    const search = { term: term.term, ...(zone !== viewZone && { zone }) };
    return { to: '/$company/days/$day', params: { company, day }, search } as const;
  };
  const [worst] = bars
    .filter((it) => (it.level ?? 1) < agreed)
    .toSorted((one, other) => (one.level ?? 0) - (other.level ?? 0));
  const written = (of: TermValue | undefined) => (of ? percent(displayed(term, of) / 10_000) : '–');
  const dayName = new Intl.DateTimeFormat(locale, { day: 'numeric', month: 'long', timeZone: zone });
  return (
    <>
      <AgainstAgreed
        label={t('month.chart')}
        bars={bars}
        agreed={agreed}
        now={startOfStep(now, 'day', zone, locale)}
        expected={
          expected
            ? { low: share(expected.low) ?? 0, middle: share(expected.middle) ?? 0, high: share(expected.high) ?? 0 }
            : null
        }
        percent={shortPercent}
        words={{
          agreed: t('month.agreed', { level: shortPercent(agreed) }),
          soFar: month.past ? written(term.soFar) : t('month.soFar', { level: written(term.soFar) }),
          expected: t('month.expected', { level: written(expected?.middle) }),
          range: t('month.range', { low: written(expected?.low), high: written(expected?.high) }),
          worst: worst ? written(known.get(worst.key)?.value) : '',
        }}
        open={(from) => void navigate(explanation(from))}
      />
      <p className="key small">
        <span>
          <i className="fill-kept-soft" />
          {t('month.above')}
        </span>
        <span>
          <i className="fill-missed" />
          {t('month.below')}
        </span>
        <span>{t('month.width')}</span>
        {worst && <Link {...explanation(worst.key)}>{t('month.worst', { day: dayName.format(worst.key) })}</Link>}
      </p>
    </>
  );
}
