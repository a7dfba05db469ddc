import { useState, type ReactNode } from 'react';

import { useNames } from '../../../api/names';
import type { Report, Terms } from '../../../api/reports/reporting';
import { Columns } from '../../../charts/Columns';
import { sortedByName } from '../../../format/text';
import { startsOfSteps, type Step } from '../../../format/time';
import { useFormats, useText, type Formats } from '../../../i18n/text';
import { DataTable } from '../../../parts/DataTable';
import { stretch } from '../../../report/contacts/calls';
import { asSheet } from '../../../report/copy';
import { Key, outcomes, useOutcomeText } from '../../../report/figures/Key';
import { tallyOf, type Tally } from '../../../report/figures/tally';
import { useTallyColumns, type Row } from '../../../report/figures/tallyColumns';
import { belowAgreed } from '../../../report/figures/terms';
import type { Period } from './period';
import { callsOfReport, stretchesOf, type Asked, type Stretch } from './reported';

const NOTHING = tallyOf();

interface Props {
  company: string;
  report: Report;
  period: Period;
  asked: Asked;
  /** Unix time: later steps are not there yet. */
  until: number;
  terms: Terms | undefined;
}

/** A chart of all steps, a table of those that had contacts, and the total. */
export function ReportFigures({ company, report, period, asked, until, terms }: Props): ReactNode {
  const t = useText();
  const formats = useFormats();
  const { by } = asked;
  const named = useNames(company);
  const columns = useTallyColumns(company, t(by ? `column.${by}` : `step.${period.step}`));
  const stretches = stretchesOf(report);
  const all = callsOfReport(report, asked);
  // The row without an agent has no name, so it comes first.
  const ordered = by ? sortedByName(stretches, (it) => named(it.of)) : stretches;
  const rows = ordered.map((it): Row & { name: string } => {
    const name = by ? named(it.of) || t('reports.noAgent') : stepName(it.from, period.step, formats);
    return {
      key: `${it.from} ${it.of}`,
      name,
      sort: by ? name : it.from,
      tally: it.tally,
      short: belowAgreed(terms?.terms ?? [], it, it.tally),
      calls: (figure) => {
        // No filter says “without an agent”, but every abandoned contact is in that row.
        if (by && !it.of && figure !== 'abandoned') return null;
        return { ...all, ...stretch(it.from, it.to, formats.zone), ...(by && it.of && { [by]: it.of }), figure };
      },
    };
  });
  const total = tallyOf(report.total);
  const whole: Row = { key: '', name: '', sort: 0, tally: total, calls: (figure) => ({ ...all, figure }) };
  return (
    <>
      <Summary of={total} />
      <Key of={total} company={company} calls={all} />
      {!by && <Steps of={stretches} period={period} until={until} />}
      <DataTable
        label={t('nav.reports')}
        columns={columns}
        rows={rows}
        id={(row) => row.key}
        total={Object.fromEntries(
          columns.map((column) => [column.id, column.id === 'name' ? t('reports.total') : column.cell(whole)]),
        )}
      />
      {by && <p className="small quiet">{t('reports.overlap')}</p>}
      <Copy text={() => sheet(rows, t)} />
    </>
  );
}

function Summary({ of }: { of: Tally }): ReactNode {
  const t = useText();
  const { number, percent } = useFormats();
  const level = of.serviceLevel;
  return (
    <>
      <p className="lead">
        {level === null
          ? t('reports.unanswered', { count: of.entered })
          : t('reports.verdict', { count: of.entered, calls: number(of.entered), level: percent(level) })}
      </p>
      <p className="small quiet">{t('reports.definition')}</p>
    </>
  );
}

function Steps({ of, period, until }: { of: Stretch[]; period: Period; until: number }): ReactNode {
  const t = useText();
  const formats = useFormats();
  const words = useOutcomeText();
  const { step } = period;
  const known = new Map(of.map((it) => [it.from, it.tally]));
  const starts = startsOfSteps(period.fromMs, Math.min(period.toMs, until), step, formats.zone, formats.locale);
  const columns = starts.map((from, index) => {
    // The first week or month may have begun before the period.
    const found = known.get(from) ?? (index === 0 ? known.get(period.fromMs) : undefined) ?? NOTHING;
    const name = stepName(Math.max(from, period.fromMs), step, formats);
    return { key: from, tick: name, says: `${name}: ${words(found) || t('today.quiet')}`, parts: outcomes(found) };
  });
  return <Columns label={t('reports.chart')} columns={columns} unit={(count) => t('unit.calls', { count })} />;
}

function stepName(from: number, step: Step, { dayTime, weekday, monthOf }: Formats): string {
  if (step === 'month') return monthOf(from);
  return step === 'day' || step === 'week' ? weekday(from) : dayTime(from);
}

function Copy({ text }: { text: () => string }): ReactNode {
  const t = useText();
  const [copied, setCopied] = useState(false);
  const copy = async () => {
    await navigator.clipboard.writeText(text());
    setCopied(true);
  };
  return (
    <p className="foot">
      <button type="button" onClick={() => void copy()}>
        {t('reports.copy')}
      </button>{' '}
      <span role="status">{copied && t('reports.copied')}</span>
    </p>
  );
}

/** Plain numbers, so that a spreadsheet can go on counting. */
function sheet(rows: { name: string; tally: Tally }[], t: ReturnType<typeof useText>): string {
  const head = [
    t('reports.period'),
    t('column.calls'),
    t('outcome.inTime'),
    t('column.answered'),
    t('column.abandoned'),
    t('column.handled'),
    t('figure.transferred'),
    t('column.outbound'),
  ];
  return asSheet([
    head,
    ...rows.map(({ name, tally: it }) => [
      name,
      it.entered,
      it.inTime,
      it.answered,
      it.abandoned,
      it.handled,
      it.transferred,
      it.outbound,
    ]),
  ]);
}
