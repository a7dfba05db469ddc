import type { UseQueryResult } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import type { Figures, Metric, Report, Terms } from '../../../api/reports/reporting';
import { Columns } from '../../../charts/Columns';
import { duration } from '../../../format/duration';
import { startOfDay } from '../../../format/time';
import { useFormats, useText } from '../../../i18n/text';
import type { MessageId } from '../../../i18n/languages';
import { Late } from '../../../parts/Late';
import { definitionId } from '../../../report/figures/definitions';
import { USUAL } from '../../../report/figures/tally';
import { AgreedTerms } from './AgreedTerms';
import { Comparison } from './Comparison';
import { Corrections } from './Corrections';
import { ChannelMix, Completions, ResponseTimes } from './DigitalFigures';
import type { Period } from './period';
import { Counts, Results } from './ReportCounts';
import { callsOfReport, type Asked } from './reported';

interface Props {
  company: string;
  report: Report;
  period: Period;
  asked: Asked;
  /** The verdicts on the period; `null` for a report of a part of the company. */
  terms: UseQueryResult<Terms> | null;
}

/** The metrics that have sections of their own. */
const SHOWN_APART = /response|resolution|digital/;

/** How long callers waited, every usual metric with its definition, and how final all of it is. */
export default function ReportDetails({ company, report, period, asked, terms }: Props): ReactNode {
  const t = useText();
  const figures = report.total;
  const calls = callsOfReport(report, asked);
  return (
    <>
      <Corrections company={company} report={report} period={period} />
      {terms && (terms.error || Boolean(terms.data?.terms.length)) && (
        <section>
          <h2>{t('terms.title')}</h2>
          <Late of={terms} />
          {terms.data && (
            <AgreedTerms
              company={company}
              of={terms.data}
              judged={judgedSpan(period, terms.data.timeZone)}
              title={t('metrics.value')}
            />
          )}
        </section>
      )}
      <Comparison company={company} report={report} period={period} asked={asked} />
      {figures && <Counts company={company} of={figures} calls={calls} />}
      <Results company={company} calls={calls} />
      {figures && <ChannelMix company={company} of={figures} calls={calls} />}
      {figures && <ResponseTimes of={figures} />}
      {figures && <Completions company={company} of={figures} calls={calls} />}
      {figures && <Waits of={figures} />}
      {figures && <Metrics of={figures.metrics.filter((it) => !SHOWN_APART.test(it.metric))} terms={terms?.data} />}
      <State of={report} />
    </>
  );
}

/** Terms are judged on the days of the operator's zone, whatever the zone of the view. */
const judgedSpan = ({ from, to }: Period, zone: string) => ({
  from: startOfDay(from, zone),
  to: startOfDay(to.add({ days: 1 }), zone),
});

function Waits({ of }: { of: Figures }): ReactNode {
  const t = useText();
  const { number, shortPercent } = useFormats();
  const columns = of.waits.map((it, index) => {
    const to = Number(it.waitMsMax);
    const [answered, gone] = [Number(it.answeredCount), Number(it.abandonedCount)];
    const tick = to ? duration(to) : `> ${duration(Number(of.waits[index - 1]?.waitMsMax ?? 0))}`;
    const says = t('waits.says', { to: tick, answered: number(answered), gone: number(gone) });
    const parts = [
      { tone: 'kept', count: answered },
      { tone: 'gone', count: gone },
    ];
    return { key: to || Infinity, tick, says, parts };
  });
  return (
    <section>
      <h2>{t('waits.title')}</h2>
      <Columns label={t('waits.title')} columns={columns} unit={(count) => t('unit.calls', { count })} />
      <dl className="percentiles">
        {of.percentiles.map((it) => (
          <div key={it.percent}>
            <dt>{t('waits.percent', { share: shortPercent(it.percent / 100) })}</dt>
            <dd>{duration(Number(it.waitMs))}</dd>
          </div>
        ))}
      </dl>
    </section>
  );
}

const TITLES: Record<string, MessageId> = {
  service_level: 'term.serviceLevel',
  abandonment: 'term.abandonment',
  average_speed_of_answer: 'term.speedOfAnswer',
  average_wait: 'metric.wait',
  average_time_to_abandon: 'metric.toAbandon',
  patience: 'metric.patience',
  average_handling_time: 'term.handlingTime',
  average_talk_time: 'metric.talk',
  average_hold_time: 'metric.hold',
  average_wrap_up_time: 'metric.wrapUp',
  transfer_rate: 'metric.transferRate',
};

/** One definition of each metric and those that the contract names; the other definitions are folded away. */
function Metrics({ of, terms }: { of: Metric[]; terms: Terms | undefined }): ReactNode {
  const t = useText();
  const agreed = of.filter((it) =>
    terms?.terms.some((term) => term.metric === it.metric && term.definition === it.variant),
  );
  const usual = (it: Metric) =>
    it.metric === 'service_level' ? it.variant === USUAL : it === of.find(({ metric }) => metric === it.metric);
  const main = of.filter((it) => usual(it) || agreed.includes(it));
  return (
    <section>
      <h2>{t('metrics.title')}</h2>
      <MetricTable of={main} agreed={agreed} />
      <details className="foot">
        <summary>{t('metrics.others')}</summary>
        <p className="quiet">{t('metrics.lead')}</p>
        <MetricTable of={of.filter((it) => !main.includes(it))} agreed={agreed} />
      </details>
    </section>
  );
}

function MetricTable({ of, agreed }: { of: Metric[]; agreed: Metric[] }): ReactNode {
  const t = useText();
  const { number, percent } = useFormats();
  const value = ({ unit, numerator, denominator }: Metric) => {
    if (Number(denominator) === 0) return '–';
    const ratio = Number(numerator) / Number(denominator);
    return unit === 'share' ? percent(ratio) : duration(ratio);
  };
  return (
    <table className="agreed">
      <thead>
        <tr>
          <th scope="col">{t('metrics.metric')}</th>
          <th scope="col">{t('metrics.value')}</th>
          <th scope="col" className="wide">
            {t('metrics.of')}
          </th>
        </tr>
      </thead>
      <tbody>
        {of.map((it) => (
          <tr key={`${it.metric} ${it.variant}`}>
            <th scope="row">
              <b>{TITLES[it.metric] ? t(TITLES[it.metric] as MessageId) : it.metric}</b>
              <span className="small quiet">
                {t(definitionId(it.metric, it.variant), { time: t('def.agreedTime') })}
                {agreed.includes(it) && `. ${t('metrics.agreed')}`}
              </span>
            </th>
            <td>{value(it)}</td>
            <td className="wide quiet">
              {it.unit === 'share'
                ? t('metrics.share', { part: number(it.numerator), whole: number(it.denominator) })
                : t('metrics.mean', { sum: duration(Number(it.numerator)), count: number(it.denominator) })}
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** Figures of a period that goes on still change; published ones change only with a correction. */
function stateOf(report: Report): MessageId {
  if (report.published) return 'state.published';
  return Number(report.toMs) > Date.now() ? 'state.running' : 'state.complete';
}

function State({ of }: { of: Report }): ReactNode {
  const t = useText();
  const { moment, date, city } = useFormats();
  const read = of.watermarks.map((it) => Number(it.occurredAtMs)).filter((it) => it > 0);
  return (
    <p className="foot small quiet">
      {t(stateOf(of), { revision: of.published?.revision ?? 0, day: date(of.publishedAtMs) })}{' '}
      {read.length > 0 && t('state.upTo', { time: moment(Math.max(...read)) })}{' '}
      {t('state.zone', { zone: city(of.timeZone) })}
    </p>
  );
}
