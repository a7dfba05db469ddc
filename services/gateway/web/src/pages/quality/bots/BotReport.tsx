import { useQuery } from '@tanstack/react-query';
import { Link, useSearch } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { useNames } from '../../../api/names';
import { botReportQuery, type BotFigures } from '../../../api/quality/bots';
import { duration } from '../../../format/duration';
import { sortedByName } from '../../../format/text';
import { useFormats, useText } from '../../../i18n/text';
import { DataTable, type Column } from '../../../parts/DataTable';
import { Figures } from '../../../parts/Figures';
import { Late } from '../../../parts/Late';
import { useShare } from '../hooks';
import { BotCalls } from './BotCalls';

const PAGE = '/$company/quality';
/** Stands in the address for the calls with any result. */
const ANY_RESULT = 'all';

/** The results in each column of the table. */
const GROUPS = {
  resolved: ['contained', 'pending', 'repeated', 'anonymous'],
  handed_over: ['handed_over'],
  escaped: ['zero_out', 'silence', 'time_limit'],
  failed: ['failed'],
  hung_up: ['hung_up'],
};

const countOf = (of: BotFigures, result: string) =>
  Number(of.results.find((it) => it.result === result)?.callCount ?? 0);

/** The results of a month's calls with a voice bot, each with the calls behind it. A month without such calls shows nothing. */
export function BotReport({ company, month }: { company: string; month: string }): ReactNode {
  const t = useText();
  const [name, share, { number }] = [useNames(company), useShare(), useFormats()];
  const { bot, flow = '' } = useSearch({ from: PAGE });
  const read = useQuery(botReportQuery(company, month));
  const { total, flows = [] } = read.data ?? {};
  if (!total || total.callCount === '0') return <Late of={read} />;

  const link = ({ flowId }: BotFigures, result: string, text: string) => (
    <Link
      to={PAGE}
      params={{ company }}
      search={{ month, bot: result, flow: flowId || undefined }}
      resetScroll={false}
      className="n"
    >
      {text}
    </Link>
  );
  const calls = (of: BotFigures) => link(of, ANY_RESULT, number(of.callCount));
  const time = (of: BotFigures) => link(of, ANY_RESULT, duration(Number(of.botMs)));
  const rate = (of: BotFigures) =>
    of.containedBasisPoints === undefined ? '–' : link(of, 'contained', share(of.containedBasisPoints));
  const counts = (of: BotFigures, results: string[]) => {
    const lines = results
      .filter((result) => countOf(of, result) > 0)
      .map((result) => (
        <div key={result}>
          {results.length > 1 && <span className="quiet">{t('bots.result', { result })}: </span>}
          {link(of, result, number(countOf(of, result)))}
        </div>
      ));
    return lines.length > 0 ? lines : number(0);
  };
  const columns: Column<BotFigures>[] = [
    { id: 'flow', title: t('setup.kind.flow'), cell: (it) => (it.flowId ? name(it.flowId) : t('bots.total')) },
    { id: 'calls', title: t('bots.calls'), cell: calls, figure: true },
    { id: 'rate', title: t('bots.rate'), cell: rate, figure: true },
    ...Object.entries(GROUPS).map(([group, results]) => ({
      id: group,
      title: t('bots.group', { group }),
      cell: (it: BotFigures) => counts(it, results),
      figure: true,
      wide: true,
    })),
    { id: 'time', title: t('bots.time'), cell: time, figure: true, wide: true },
  ];
  const settled = Number(total.settledCount);
  return (
    <>
      <section>
        <h2>{t('bots.title')}</h2>
        <Late of={read} />
        <Figures
          of={[
            { word: t('bots.rate'), figure: rate(total) },
            { word: t('bots.calls'), figure: calls(total) },
            { word: t('bots.time'), figure: time(total) },
          ]}
        />
        <p>
          {settled > 0 ? t('bots.base', { contained: number(countOf(total, 'contained')), settled }) : t('bots.noBase')}
        </p>
        <DataTable
          label={t('bots.byFlow')}
          columns={columns}
          rows={sortedByName(flows, (it) => name(it.flowId))}
          id={(it) => it.flowId}
          total={flows.length > 1 ? Object.fromEntries(columns.map((it) => [it.id, it.cell(total)])) : undefined}
        />
        <p className="small quiet said">{t('bots.rule')}</p>
      </section>
      {bot && (
        <BotCalls
          key={`${bot} ${flow}`}
          company={company}
          month={month}
          result={bot === ANY_RESULT ? '' : bot}
          flowId={flow}
        />
      )}
    </>
  );
}
