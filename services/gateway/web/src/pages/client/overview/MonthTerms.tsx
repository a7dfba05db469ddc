import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { judgedQuery, type Term, type Terms } from '../../../api/reports/reporting';
import { useNow } from '../../../app/now';
import { useMay } from '../../../app/session';
import { dayOf, startOfDay } from '../../../format/time';
import { useFormats, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { useTermText } from '../../../report/figures/useTermText';
import { repeats, spanOf, valueOf } from '../../../report/figures/terms';
import { AgreedTerms, TermFigure, type TermColumn } from '../reports/AgreedTerms';
import { judgedMonth, monthName, monthText, type JudgedMonth } from './judged';

/** The terms in one month, beside the forecast, today, and the month before with its own verdict. */
export default function MonthTerms(props: { company: string; of: Terms; month: JudgedMonth }): ReactNode {
  const { company, of, month } = props;
  const t = useText();
  const text = useTermText(company);
  const { locale } = useFormats();
  const now = useNow(60_000);
  const billed = useMay('invoices');
  const zone = of.timeZone;
  const before = judgedMonth(monthText(month.first.subtract({ months: 1 })), zone, now);
  const previous = useQuery(judgedQuery(company, monthText(before.first), true));
  const today = dayOf(now, zone);
  const day = { from: startOfDay(today, zone), to: startOfDay(today.add({ days: 1 }), zone) };
  const expected = (term: Term) => {
    const { low, middle, high } = (!repeats(term) && term.period !== 'day' && term.expected) || {};
    const range = { low: text.value(term, low), high: text.value(term, high) };
    return (
      <>
        {text.value(term, middle)}
        {range.low !== range.high && <span className="small quiet">{t('month.range', range)}</span>}
      </>
    );
  };
  const earlier = ({ term: name }: Term) => {
    const term = previous.data?.terms.find((it) => it.term === name);
    if (!term) return '–';
    return (
      <span className={term.verdict === 'missed' ? 'short' : ''} title={text.status(term)}>
        <TermFigure company={company} term={term} value={valueOf(term)} span={spanOf(term, before)} />
        <span className="unseen">, {text.status(term)}</span>
      </span>
    );
  };
  const running: TermColumn[] = [
    { id: 'expected', title: t('term.expected'), cell: expected },
    {
      id: 'today',
      title: t('today.title'),
      cell: (term) => <TermFigure company={company} term={term} value={term.today} span={day} />,
    },
  ];
  const columns = [
    ...(month.past ? [] : running),
    { id: 'before', title: monthName(before.first, locale, now), cell: earlier },
  ];
  return (
    <section>
      <h2>{t('terms.title')}</h2>
      <AgreedTerms
        company={company}
        of={of}
        judged={month}
        title={monthName(month.first, locale, now)}
        more={columns}
      />
      <Late of={previous} />
      <p className="foot small quiet">
        {billed && (
          <>
            <Link to="/$company/agreement" params={{ company }}>
              {t('terms.all')}
            </Link>
            {' · '}
          </>
        )}
        <Link to="/$company" params={{ company }} search={{ month: monthText(before.first) }}>
          {t('terms.before')}
        </Link>
      </p>
    </section>
  );
}
