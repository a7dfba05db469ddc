import './campaigns.css';

import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { statusQuery, type CampaignStatus } from '../../api/campaigns/campaigns';
import { dayQuery } from '../../api/campaigns/lists';
import { absent } from '../../api/problem';
import { Missing } from '../../app/routes/Missing';
import { useMay } from '../../app/session';
import { useTitle } from '../../app/title';
import { wordsOf } from '../../format/ids';
import { Text, useFormats, useServerText, useText } from '../../i18n/text';
import { Figures } from '../../parts/Figures';
import { Late } from '../../parts/Late';
import { LiveAge } from '../../parts/LiveAge';
import { CampaignTabs, useCampaignPath } from './CampaignFrame';
import { CampaignSwitch, useRecoveryLoss } from './CampaignSwitch';
import { FindNumber } from './FindNumber';
import { Funnel } from './Funnel';
import { Machines } from './Machines';
import { Outcomes, Pacing } from './Today';
import { constraintOf, useCampaignWords, wordOf } from './words';

/** The dialler counts due leads up to here. */
const DUE_COUNT_MAX = 10_000;

/** One campaign: what slows it now, its abandon budget, and the way from rows to results. */
export function CampaignPage(): ReactNode {
  const t = useText();
  const word = useCampaignWords();
  const { time } = useFormats();
  const path = useCampaignPath();
  const params = { company: path.company_id, campaign: path.campaign_id };
  const leads = useMay('leads');
  const read = useQuery(statusQuery(path));
  const day = useQuery(dayQuery(path));
  const { campaign, status } = read.data?.campaign ?? {};
  const loss = useRecoveryLoss(status);
  const title = campaign?.title || wordsOf(path.campaign_id);
  useTitle(title);
  if (absent(read.error)) return <Missing />;
  const mode = wordOf(campaign?.mode ?? '');
  const pooled = mode === 'progressive' || mode === 'predictive';
  const cause = status && constraintOf(status);
  return (
    <div className="split">
      <main id="main" className="page campaign">
        <div className="heading">
          <p className="small">
            <Link to="/$company/campaigns" params={params} activeOptions={{ exact: true }}>
              {t('nav.campaigns')}
            </Link>{' '}
            / <b>{title}</b>
            <span className="quiet">
              {campaign && ` · ${word('mode', mode)}`}
              {status?.running &&
                status.closesAtMs !== '0' &&
                `, ${t('campaign.until', { time: time(status.closesAtMs) })}`}
            </span>
          </p>
          <CampaignSwitch title={title} />
        </div>
        <h1>{cause ? word('constraint', cause) : title}</h1>
        {loss && <p className="campaign-notice">{loss}</p>}
        {status && !loss && <Explanation of={status} mode={mode} />}
        <CampaignTabs />
        <Late of={read.error ? read : day} />
        {pooled && status && day.data && (
          <Pacing of={day.data} limit={status.limitBasisPoints / 10_000} now={day.dataUpdatedAt} />
        )}
        {campaign && <Funnel path={path} queueId={campaign.queueId} successes={campaign.successCodes} />}
        {day.data && day.data.outcomes.length > 0 && (
          <Outcomes of={day.data.outcomes} title={(count) => t('campaign.attemptsToday', { count })} />
        )}
        <Machines of={day.data?.machines} title={t('campaign.machines.today')} />
      </main>
      <aside className="campaign-aside" aria-label={t('campaign.now')}>
        {status && (
          <Now
            of={status}
            at={read.dataUpdatedAt}
            lineCountMax={campaign?.lineCountMax ?? 0}
            predictive={mode === 'predictive'}
          />
        )}
        {leads && <FindNumber company={params.company} campaign={params.campaign} />}
      </aside>
    </div>
  );
}

function Explanation({ of, mode }: { of: CampaignStatus; mode: string }): ReactNode {
  const t = useText();
  const { shortPercent, weekday, time } = useFormats();
  const detail = useServerText()(of.detail);
  const answered = Number(of.abandonedCount) + Number(of.connectedCount);
  const rate = shortPercent(Math.round((1e4 * Number(of.abandonedCount)) / Math.max(1, answered)) / 1e4);
  return (
    <p className="lead">
      {of.constraint === 'alarm' && `${t('campaign.alarm', { alarm: of.detail })} `}
      {of.constraint !== 'alarm' && of.detail && `${detail.charAt(0).toUpperCase()}${detail.slice(1)}. `}
      {of.constraint === 'hours' &&
        of.opensAtMs !== '0' &&
        `${t('campaign.opens', { time: `${weekday(of.opensAtMs)}, ${time(of.opensAtMs)}` })} `}
      {answered > 0 && (
        <Text id="campaign.budget" values={{ rate, limit: shortPercent(of.limitBasisPoints / 10_000) }} />
      )}{' '}
      {Number(of.abandonedCount) * 10_000 > of.limitBasisPoints * answered && (
        <b className="missed">{t('campaign.overLimit')} </b>
      )}
      {mode === 'predictive' && of.running && t('campaign.extra', { count: Number(of.uncoveredCountMax) })}
    </p>
  );
}

function Now(props: { of: CampaignStatus; at: number; lineCountMax: number; predictive: boolean }): ReactNode {
  const { of, at, lineCountMax, predictive } = props;
  const t = useText();
  const { number } = useFormats();
  const used = (count: string, most: number | string) =>
    t('campaign.used', { count: Number(count), most: Number(most) });
  const limits = [
    ...(predictive ? [['budget', used(of.uncoveredCount, of.uncoveredCountMax)]] : []),
    ['leads', number(of.dueCount) + (Number(of.dueCount) >= DUE_COUNT_MAX ? '+' : '')],
    ['lines', used(of.lineCount, lineCountMax)],
  ];
  const figure = (state: string, count: string) => ({ word: t('campaign.live', { state }), figure: number(count) });
  return (
    <section className="moving">
      <div className="heading">
        <h2>{t('campaign.now')}</h2>
        <LiveAge at={at} />
      </div>
      <Figures
        of={[
          figure('ringing', of.ringingCount),
          figure('waiting', of.freeAgentCount),
          figure('talking', of.talkingCount),
          figure('wrapUp', of.wrapUpCount),
        ]}
      />
      <ul className="checks">
        {limits.map(([limit = '', text]) => (
          <li key={limit}>
            <span className={limit === of.constraint ? 'outcome lost' : 'outcome'}>
              {t('campaign.limit', { limit })}
            </span>
            <span className={limit === of.constraint ? 'missed' : 'quiet'}>{text}</span>
          </li>
        ))}
      </ul>
    </section>
  );
}
