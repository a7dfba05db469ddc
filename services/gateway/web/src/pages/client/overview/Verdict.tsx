import type { ReactNode } from 'react';

import type { Term, Terms } from '../../../api/reports/reporting';
import { useNow } from '../../../app/now';
import { Text, useFormats, useText } from '../../../i18n/text';
import { prospect, repeats, TONES, valueOf, verdictOf } from '../../../report/figures/terms';
import { useTermText } from '../../../report/figures/useTermText';
import { monthName, type JudgedMonth } from './judged';
import { Month } from './Month';

/** Whether the contract is kept in a month: one sentence, the worst term, and the days that made it so. */
export function Verdict({ company, of, month }: { company: string; of: Terms; month: JudgedMonth }): ReactNode {
  const t = useText();
  const { locale } = useFormats();
  const period = monthName(month.first, locale, useNow(60_000));
  const { terms, timeZone } = of;
  const { kept, all, worst } = verdictOf(terms);
  const level = terms.find((term) => term.metric === 'service_level');
  if (!worst) {
    return (
      <section>
        <h1>{month.past ? t('verdict.nothing', { period }) : t('verdict.open')}</h1>
        <p className="lead quiet">{t('verdict.agreed', { count: terms.length })}</p>
      </section>
    );
  }
  return (
    <section>
      <h1>{t(kept === all ? 'verdict.all' : 'verdict.some', { period, kept, all, past: month.past })}</h1>
      <p className="lead">
        {level && valueOf(level) && <Level company={company} of={level} />}{' '}
        <Worst company={company} of={worst} zone={timeZone} past={month.past} />
      </p>
      <Marks company={company} of={terms} />
      {level && <Month company={company} term={level} month={month} zone={timeZone} />}
    </section>
  );
}

/** Every term with its state, to be taken in at a glance. */
function Marks({ company, of }: { company: string; of: Term[] }): ReactNode {
  const t = useText();
  const text = useTermText(company);
  return (
    <ul className="marks" aria-label={t('term.state')}>
      {of.map((term) => (
        <li key={term.term} className={`outcome ${TONES[term.verdict] ?? 'live'}`}>
          {text.title(term)} <b>{repeats(term) ? text.status(term) : text.value(term, term.soFar)}</b>
        </li>
      ))}
    </ul>
  );
}

function Level({ company, of }: { company: string; of: Term }): ReactNode {
  const text = useTermText(company);
  const id = Number(of.thresholdMs) > 0 ? 'verdict.level' : 'verdict.levelAgreed';
  const values = {
    level: <b>{text.value(of, valueOf(of))}</b>,
    seconds: Number(of.thresholdMs) / 1000,
    agreed: text.agreed(of),
  };
  return <Text id={id} values={values} />;
}

const PROSPECTS = {
  recovers: 'prospect.recovers',
  mayRecover: 'prospect.mayRecover',
  staysMissed: 'prospect.staysMissed',
  staysKept: 'prospect.staysKept',
  mayBreak: 'prospect.mayBreak',
  breaks: 'prospect.breaks',
} as const;

function Worst(props: { company: string; of: Term; zone: string; past: boolean }): ReactNode {
  const { company, of: worst, zone, past } = props;
  const t = useText();
  const text = useTermText(company);
  const { locale } = useFormats();
  const end = new Intl.DateTimeFormat(locale, { day: 'numeric', month: 'long', timeZone: zone });
  const ahead = past ? null : prospect(worst);
  const values = { term: text.title(worst), distance: text.status(worst), day: end.format(Number(worst.toMs) - 1) };
  if (worst.verdict === 'kept' && (ahead === null || ahead === 'staysKept')) return t('prospect.least', values);
  return t(ahead ? PROSPECTS[ahead] : 'prospect.none', values);
}
