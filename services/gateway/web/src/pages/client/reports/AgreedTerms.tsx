import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import type { Term, Terms, TermValue } from '../../../api/reports/reporting';
import { useFormats, useText } from '../../../i18n/text';
import { stretch } from '../../../report/contacts/calls';
import { dayOf } from '../../../format/time';
import { ofQuality } from '../../../report/figures/definitions';
import { CallsLink } from '../../../report/contacts/CallsLink';
import type { Span } from '../../../report/contacts/seconds';
import { callsOfTerm, margin, repeats, spanOf, TONES, valueOf } from '../../../report/figures/terms';
import { useTermText } from '../../../report/figures/useTermText';

const MISSED_SHOWN_MAX = 3;

export interface TermColumn {
  id: string;
  title: string;
  cell: (term: Term) => ReactNode;
}

interface Props {
  company: string;
  of: Terms;
  judged: Span;
  /** The heading of the measured values. */
  title: string;
  more?: TermColumn[];
}

/** Each agreed term against what happened in the judged period. */
export function AgreedTerms({ company, of: { terms, timeZone }, judged, title, more }: Props): ReactNode {
  const t = useText();
  const text = useTermText(company);
  return (
    <table className="agreed terms" aria-label={t('terms.title')}>
      <thead>
        <tr>
          <td />
          <th scope="col">{t('term.agreed')}</th>
          <th scope="col">{title}</th>
          <th scope="col" className="state">
            <span className="unseen">{t('term.state')}</span>
          </th>
          {more?.map((column) => (
            <th key={column.id} scope="col" className="wide">
              {column.title}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {terms.map((term) => (
          <tr key={term.term}>
            <th scope="row">
              <b>{text.title(term)}</b>
              <span className="small quiet">
                {text.definition(term)} <ShortAbandons company={company} term={term} judged={judged} />
              </span>
            </th>
            <td>
              {text.agreed(term)}
              <span className="small quiet">{t('term.each', { period: term.period })}</span>
            </td>
            <td>
              <b>
                <TermFigure company={company} term={term} value={valueOf(term)} span={spanOf(term, judged)} />
              </b>
            </td>
            <td className="state">
              <span className={`outcome ${TONES[term.verdict] ?? 'live'}`}>{text.status(term)}</span>
              {repeats(term) && <MissedPeriods company={company} term={term} zone={timeZone} />}
            </td>
            {more?.map((column) => (
              <td key={column.id} className="wide">
                {column.cell(term)}
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** A value of a term that opens the contacts behind it. */
export function TermFigure(props: {
  company: string;
  term: Term;
  value: TermValue | undefined;
  span: Span;
}): ReactNode {
  const { company, term, value, span } = props;
  const text = useTermText(company);
  const { zone } = useFormats();
  if (value && ofQuality(term.metric)) {
    const search = { month: dayOf(span.from, zone).toString().slice(0, 7), figure: term.metric };
    return (
      <Link to="/$company/quality" params={{ company }} search={search} className="n">
        {text.value(term, value)}
      </Link>
    );
  }
  const any = value && (term.unit !== 'share' || value.numerator !== '0');
  return (
    <CallsLink company={company} of={any ? callsOfTerm(term, span, zone) : null}>
      {text.value(term, value)}
    </CallsLink>
  );
}

/** How many short abandons the term leaves out. */
function ShortAbandons({ company, term, judged }: { company: string; term: Term; judged: Span }): ReactNode {
  const { zone, number } = useFormats();
  if (term.shortAbandonCount === '0') return null;
  const from = Number(term.periods[0]?.fromMs ?? term.fromMs);
  const span = { from, to: Math.min(Number(term.toMs), judged.to) };
  return (
    <span>
      (
      <CallsLink company={company} of={{ ...callsOfTerm(term, span, zone), figure: 'abandoned_short' }}>
        {number(term.shortAbandonCount)}
      </CallsLink>
      )
    </span>
  );
}

/** The days or weeks that were missed by most; a day opens its explanation, a week its report. */
function MissedPeriods({ company, term, zone }: { company: string; term: Term; zone: string }): ReactNode {
  const text = useTermText(company);
  const { locale, zone: viewZone } = useFormats();
  const days = new Intl.DateTimeFormat(locale, { day: 'numeric', month: 'short', timeZone: zone });
  const missed = term.periods.filter((it) => it.verdict === 'missed');
  return missed
    .toSorted((one, other) => (margin(term, one.value) ?? 0) - (margin(term, other.value) ?? 0))
    .slice(0, MISSED_SHOWN_MAX)
    .map((it) => {
      const [from, to] = [Number(it.fromMs), Number(it.toMs)];
      const [period, inZone] = [stretch(from, to, zone), zone === viewZone ? {} : { zone }];
      const says = `${days.formatRange(from, to - 1)}: ${text.value(term, it.value)}`;
      return period.from === period.to ? (
        <Link
          key={from}
          to="/$company/days/$day"
          params={{ company, day: period.from }}
          search={{ term: term.term, ...inZone }}
          className="small"
        >
          {says}
        </Link>
      ) : (
        <Link
          key={from}
          to="/$company/reports"
          params={{ company }}
          search={{ ...period, ...inZone }}
          className="small"
        >
          {says}
        </Link>
      );
    });
}
