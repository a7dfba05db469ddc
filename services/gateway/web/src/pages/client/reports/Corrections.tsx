import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { useNames } from '../../../api/names';
import { termsQuery, type Report } from '../../../api/reports/reporting';
import { preciseDuration } from '../../../format/duration';
import type { MessageId } from '../../../i18n/languages';
import { ServerText, useFormats, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { compared, corrections, differs, type Ratio, type Revised } from '../../../report/figures/corrections';
import type { Period } from './period';
import { useReport, type Asked } from './reported';

/** The title and the unit of each published figure. */
const FIGURES: Record<string, [MessageId, string]> = {
  entered: ['column.calls', 'count'],
  answered: ['column.answered', 'count'],
  abandoned: ['column.abandoned', 'count'],
  flowed_out: ['figure.flowed_out', 'count'],
  waiting: ['column.waiting', 'count'],
  callbacks_answered: ['figure.callback_answered', 'count'],
  service_level: ['term.serviceLevel', 'share'],
  average_speed_of_answer: ['term.speedOfAnswer', 'ms'],
  average_handling_time: ['term.handlingTime', 'ms'],
  average_time_to_abandon: ['metric.toAbandon', 'ms'],
  longest_wait: ['term.longestWait', 'ms'],
  average_first_response_time: ['responses.first_response', 'ms'],
  average_next_response_time: ['responses.next_response', 'ms'],
  average_resolution_time: ['responses.resolution', 'ms'],
};

/** The figures that were published at an earlier time, beside today's. Only totals are published, no steps. */
export function EarlierState(props: { company: string; then: Report; period: Period; asked: Asked }): ReactNode {
  const { company, then, period, asked } = props;
  const t = useText();
  const { date } = useFormats();
  const now = useReport(company, period, { by: 'queue' });
  const [earlier, later] = [then.published, now.data?.published];
  if (!earlier) return <p className="lead quiet">{t('corrections.unpublished')}</p>;
  const rows = later ? compared(earlier, later).filter((it) => it.queueId === (asked.queue ?? '')) : [];
  return (
    <section>
      <h2>{t('state.published', { revision: earlier.revision, day: date(then.publishedAtMs) })}</h2>
      <Late of={now} />
      {later && (
        <>
          <p className="quiet">{t(rows.some(differs) ? 'corrections.some' : 'corrections.none')}</p>
          <Revisions company={company} of={rows} period={period} />
        </>
      )}
    </section>
  );
}

/** What the newest revision of a report corrected, when, and why. Nothing for a first revision. */
export function Corrections({
  company,
  report,
  period,
}: {
  company: string;
  report: Report;
  period: Period;
}): ReactNode {
  const t = useText();
  const { date } = useFormats();
  const { published } = report;
  if (!published || published.corrections.length === 0) return null;
  return (
    <section>
      <h2>{t('corrections.title', { day: date(report.publishedAtMs) })}</h2>
      <p className="quiet">
        {t(published.ruleChange ? 'state.ruleChange' : 'corrections.late')} <ServerText of={published.ruleChange} />
      </p>
      <Revisions company={company} of={corrections(published)} period={period} />
    </section>
  );
}

function Revisions({ company, of, period }: { company: string; of: Revised[]; period: Period }): ReactNode {
  const t = useText();
  const { number, percent, mark } = useFormats();
  const name = useNames(company);
  const terms = useQuery(termsQuery(company, period.toMs - 1)).data?.terms;
  const write = (unit: string | undefined, { numerator, denominator }: Ratio) => {
    const value = Number(numerator) / Number(denominator);
    if (denominator === '0') return '–';
    if (unit === 'ms') return preciseDuration(value, mark);
    if (unit === 'share') return percent(value);
    return denominator === '1' ? number(numerator) : `${number(numerator)} / ${number(denominator)}`;
  };
  return (
    <table className="agreed revisions">
      <thead>
        <tr>
          <th scope="col">{t('metrics.metric')}</th>
          <th scope="col">{t('corrections.before')}</th>
          <th scope="col">{t('corrections.after')}</th>
        </tr>
      </thead>
      <tbody>
        {of.map((it) => {
          const [title, known] = FIGURES[it.name] ?? [];
          // The figure of an agreed term is named `term NAME`.
          const term = it.name.replace(/^term /, '');
          const unit = known ?? terms?.find((agreed) => agreed.term === term)?.unit;
          return (
            <tr key={`${it.queueId} ${it.name}`}>
              <th scope="row">
                {title ? t(title) : term}
                {it.queueId && <span className="small quiet">{name(it.queueId)}</span>}
              </th>
              <td>{write(unit, it.before)}</td>
              <td>{differs(it) ? <b>{write(unit, it.after)}</b> : write(unit, it.after)}</td>
            </tr>
          );
        })}
      </tbody>
    </table>
  );
}
