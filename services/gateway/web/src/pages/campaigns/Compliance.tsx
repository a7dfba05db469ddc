import '../client/reports/reports.css';
import './campaigns.css';

import { useQuery } from '@tanstack/react-query';
import { useNavigate, useSearch } from '@tanstack/react-router';
import { useState, type ReactNode } from 'react';

import { ruleSetsQuery } from '../../api/campaigns/campaigns';
import { complianceQuery, saveAttempts, type Compliance as Day } from '../../api/campaigns/lists';
import { useNow } from '../../app/now';
import { useMay } from '../../app/session';
import { duration } from '../../format/duration';
import { dayOf } from '../../format/time';
import { wordsOf } from '../../format/ids';
import { useFormats, useText } from '../../i18n/text';
import { DataTable, type Column } from '../../parts/DataTable';
import { DateRange } from '../../parts/DateRange';
import { Late } from '../../parts/Late';
import { periodOf } from '../client/reports/period';
import { CampaignFrame, useCampaignPath } from './CampaignFrame';
import { Download, FormatChoice } from './Download';
import { Machines } from './Machines';
import { Outcomes } from './Today';
import { useCampaignWords } from './words';

/** Compares the counts, because a rounded rate can hide a breach. */
const overLimit = ({ abandonedCount, connectedCount, limitBasisPoints }: Day) =>
  limitBasisPoints > 0 &&
  Number(abandonedCount) * 10_000 > limitBasisPoints * (Number(abandonedCount) + Number(connectedCount));

/** The evidence that a campaign kept the rules, day by day. */
export function Compliance(): ReactNode {
  const t = useText();
  const { zone, number, shortPercent, calendarDay, city } = useFormats();
  const word = useCampaignWords();
  const path = useCampaignPath();
  const navigate = useNavigate({ from: '/$company/campaigns/$campaign/compliance' });
  const now = useNow(60_000);
  const { from, to } = periodOf(useSearch({ from: '/$company/campaigns/$campaign/compliance' }), zone, now);
  const period = `${from}..${to}`;
  const [format, setFormat] = useState('xlsx');
  const read = useQuery(complianceQuery(path, period));
  const rules = useQuery({ ...ruleSetsQuery, enabled: useMay('configure') });
  const rate = (basisPoints: number) => shortPercent(basisPoints / 10_000);
  const heading = (id: string) => ({ id, title: t('campaign.compliance.column', { column: id }), figure: true });
  const figure = (id: string, cell: (it: Day) => ReactNode, wide = false): Column<Day> => ({
    ...heading(id),
    wide,
    cell,
  });
  const figures = [
    figure('attempts', (it) => number(it.attemptCount)),
    figure('connected', (it) => number(it.connectedCount), true),
    figure('abandoned', (it) => number(it.abandonedCount), true),
    figure('rate', (it) => <span className={overLimit(it) ? 'short' : ''}>{rate(it.abandonedBasisPoints)}</span>),
    figure('limit', (it) => (it.limitBasisPoints > 0 ? rate(it.limitBasisPoints) : '–')),
    figure('ofcom', (it) => rate(it.ofcomBasisPoints), true),
    figure('hours', (it) => (it.earliestLocalTime ? `${it.earliestLocalTime}–${it.latestLocalTime}` : '–'), true),
    figure('ring', (it) => (it.unansweredRingMsMin === '0' ? '–' : duration(Number(it.unansweredRingMsMin))), true),
    figure('consent', (it) => number(it.consentCount), true),
    figure('registry', (it) => number(it.registryAgeDayCountMax), true),
  ];
  const { days = [], total, outcomes = [], ruleSets = [], zones = [], timeZone = '' } = read.data ?? {};
  const overCount = days.filter(overLimit).length;
  return (
    <CampaignFrame title={t('campaign.compliance.title')}>
      <div className="controls">
        <DateRange
          from={from}
          to={to}
          max={dayOf(now, zone)}
          onChange={(first, last) =>
            void navigate({ search: (old) => ({ ...old, from: String(first), to: String(last) }), replace: true })
          }
        />
        {useMay('leads') && (
          <>
            <FormatChoice value={format} pick={setFormat} />
            <Download title={t('campaign.compliance.attempts')} save={() => saveAttempts(path, period, format)} />
          </>
        )}
      </div>
      <Late of={read} />
      {read.data && days.length === 0 && <p className="lead quiet">{t('campaign.compliance.none')}</p>}
      {total && days.length > 0 && (
        <>
          <section>
            <h2 className={overCount > 0 ? 'missed' : ''}>{t('campaign.compliance.verdict', { count: overCount })}</h2>
            <DataTable
              label={t('campaign.compliance.title')}
              columns={[
                {
                  id: 'day',
                  title: t('campaign.compliance.day', { zone: city(timeZone) }),
                  cell: (it) => calendarDay(it.period),
                },
                ...figures,
              ]}
              rows={days}
              id={(it) => it.period}
              total={{
                day: t('campaign.compliance.total'),
                ...Object.fromEntries(figures.map((it) => [it.id, it.cell(total)])),
              }}
            />
            <p className="small quiet foot">{t('campaign.compliance.note')}</p>
          </section>
          <section>
            <h2>{t('campaign.compliance.zones')}</h2>
            <DataTable
              label={t('campaign.compliance.zones')}
              columns={[
                { id: 'zone', title: t('campaign.compliance.zone'), cell: (it) => city(it.timeZone) },
                {
                  id: 'source',
                  title: t('campaign.compliance.zoneSource'),
                  cell: (it) => word('zoneSource', it.source),
                },
                { ...heading('attempts'), wide: true, cell: (it) => number(it.attemptCount) },
                { ...heading('hours'), cell: (it) => `${it.earliestLocalTime}–${it.latestLocalTime}` },
              ]}
              rows={zones}
              id={(it) => `${it.timeZone} ${it.source}`}
            />
            <p className="small quiet foot">{t('campaign.compliance.zonesNote')}</p>
          </section>
          <Outcomes of={outcomes} title={(count) => t('campaign.attempts', { count })} />
          <Machines of={read.data?.machines} title={t('campaign.machines.title')} />
          <section>
            <h2>{t('campaign.rules.title')}</h2>
            <ul className="checks">
              {ruleSets.map(({ name, count }) => {
                const set = rules.data?.ruleSets.find((it) => it.ruleSetId === name);
                return (
                  <li key={name}>
                    <span>
                      <b>{set?.title || wordsOf(name)}</b> {set?.source}{' '}
                      {set && (
                        <span className={set.review ? 'quiet' : 'missed'}>
                          {set.review || t('campaign.rules.unchecked')}
                        </span>
                      )}
                    </span>
                    <span>{t('campaign.attempts', { count: Number(count) })}</span>
                  </li>
                );
              })}
            </ul>
          </section>
        </>
      )}
    </CampaignFrame>
  );
}
