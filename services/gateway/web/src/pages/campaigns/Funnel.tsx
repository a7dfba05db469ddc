import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { campaignsQuery } from '../../api/campaigns/campaigns';
import { complianceQuery, funnelQuery, queueChargesQuery, type CampaignPath } from '../../api/campaigns/lists';
import { useResultNames } from '../../api/names';
import { useMay } from '../../app/session';
import { useFormats, useText } from '../../i18n/text';
import { DataTable, type Column } from '../../parts/DataTable';
import { Figures } from '../../parts/Figures';
import { Late } from '../../parts/Late';
import { useCampaignWords } from './words';

interface Step {
  name: string;
  count: number;
  /** The count of the step before. */
  of: number;
  others: string[];
}

interface Props {
  path: CampaignPath;
  queueId: string;
  /** The wrap-up codes that are the campaign's goal. */
  successes: string[];
}

const sum = (counts: { count: string }[]) => counts.reduce((all, it) => all + Number(it.count), 0);

/** From the rows of all lists to the results, and what a result costs. */
export function Funnel({ path, queueId, successes }: Props): ReactNode {
  const t = useText();
  const word = useCampaignWords();
  const result = useResultNames(path.company_id);
  const { number, percent } = useFormats();
  const read = useQuery(funnelQuery(path));
  const sees = useMay('invoices');
  if (!read.data) return <Late of={read} />;
  const { results } = read.data;
  const rowCount = Number(read.data.rowCount);
  const steps: Step[] = [{ name: 'rows', count: rowCount, of: 0, others: [] }];
  const add = (name: string, count: number, others: string[]) =>
    steps.push({ name, count, of: steps.at(-1)?.count ?? 0, others });
  for (const { name, count, losses } of read.data.steps)
    add(
      name,
      Number(count),
      losses.map((it) => `${word('loss', it.name)}: ${number(it.count)}`),
    );
  const won = sum(results.filter((it) => successes.includes(it.name)));
  const others = results.filter((it) => !successes.includes(it.name));
  if (results.length > 0 || successes.length > 0) {
    const named = others.map((it) => `${it.name ? result(it.name) : t('campaign.noResult')}: ${number(it.count)}`);
    if (successes.length > 0) add('won', won, named);
    else add('results', sum(results.filter((it) => it.name)), named);
  }
  const width = (count: number) => `${(100 * count) / Math.max(1, rowCount)}%`;
  const columns: Column<Step>[] = [
    { id: 'step', title: t('campaign.funnel.step'), cell: (it) => t('campaign.funnel.name', { step: it.name }) },
    { id: 'count', title: t('campaign.count'), figure: true, cell: (it) => number(it.count) },
    {
      id: 'bar',
      title: t('campaign.funnel.ofRows'),
      wide: true,
      cell: (it) => (
        <svg className="funnel-bar" aria-hidden="true">
          <rect className="fill-ahead" height="100%" width={width(it.of)} />
          <rect className="fill-kept" height="100%" width={width(it.count)} />
        </svg>
      ),
    },
    {
      id: 'share',
      title: t('campaign.funnel.share'),
      figure: true,
      cell: (it) => it.of > 0 && percent(it.count / it.of),
    },
    {
      id: 'others',
      title: t('campaign.funnel.others'),
      cell: (it) => <span className="quiet">{it.others.join(' · ')}</span>,
    },
  ];
  const title = t('campaign.funnel.title', { rows: rowCount, results: steps.at(-1)?.count ?? 0 });
  return (
    <section>
      <div className="heading">
        <h2>{title}</h2>
        <Link
          className="small"
          to="/$company/campaigns/$campaign/lists"
          params={{ company: path.company_id, campaign: path.campaign_id }}
        >
          {t('campaign.exportResults')}
        </Link>
      </div>
      <Late of={read} />
      <DataTable label={title} columns={columns} rows={steps} id={(it) => it.name} />
      {sees && <Cost path={path} queueId={queueId} successes={successes} />}
    </section>
  );
}

function Cost({ path, queueId, successes }: Props): ReactNode {
  const t = useText();
  const { number, money, month, clock } = useFormats();
  const charges = useQuery(queueChargesQuery(path.company_id));
  const report = useQuery({ ...complianceQuery(path, charges.data?.month ?? ''), enabled: Boolean(charges.data) });
  const charge = charges.data?.charges.find((it) => it.queueId === queueId);
  const campaigns = useQuery(campaignsQuery(path.company_id)).data?.campaigns;
  if (!campaigns) return null;
  // Charges are known by queue, so those of a shared queue would overstate the cost.
  if (campaigns.filter((it) => it.campaign?.queueId === queueId).length > 1)
    return <p className="small quiet said">{t('campaign.cost.shared')}</p>;
  if (!charges.data || !charge || !report.data) return <Late of={charges} />;
  const won = sum(report.data.results.filter((it) => successes.length === 0 || successes.includes(it.name)));
  const each = won > 0 ? money(String(BigInt(charge.amountMicros) / BigInt(won)), charge.currency) : '–';
  return (
    <Figures
      of={[
        {
          word: t('campaign.cost.charged', { month: month(charges.data.month) }),
          figure: money(charge.amountMicros, charge.currency),
        },
        { word: t('campaign.cost.results', { time: clock(report.dataUpdatedAt) }), figure: number(won) },
        { word: t('campaign.cost.each'), figure: each },
      ]}
    />
  );
}
