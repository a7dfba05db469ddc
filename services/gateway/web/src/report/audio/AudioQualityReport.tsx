import './audio.css';

import { useQuery } from '@tanstack/react-query';
import { Link, useNavigate, useSearch } from '@tanstack/react-router';
import { useMemo, type ReactNode } from 'react';

import { useNames } from '../../api/names';
import { audioQualityQuery, type AudioQualityRow } from '../../api/reports/audioQuality';
import { useNow } from '../../app/now';
import { useSession } from '../../app/session';
import { useTitle } from '../../app/title';
import { dateOf, dayOf, startOfDay } from '../../format/time';
import { wordsOf } from '../../format/ids';
import { useFormats, useText } from '../../i18n/text';
import type { Column } from '../../parts/DataTable';
import { DateRange } from '../../parts/DateRange';
import { Late } from '../../parts/Late';
import { Rows } from '../../parts/Rows';
import { useMos, useQualityColumns } from './figures';

/** The audio quality of a period's calls, by trunk and by agent, the worst first. */
export function AudioQualityReport(): ReactNode {
  const t = useText();
  const { zone } = useFormats();
  const { limited } = useSession();
  const search = useSearch({ from: '/operator/audio-quality' });
  const navigate = useNavigate({ from: '/audio-quality' });
  useTitle(t('audio.title'));
  const today = dayOf(useNow(60_000), zone);
  const [from, to] = [dateOf(search.from) ?? today, dateOf(search.to) ?? today];
  const endMs = to.compare(today) < 0 ? startOfDay(to.add({ days: 1 }), zone) : undefined;
  const read = useQuery(audioQualityQuery(startOfDay(from, zone), endMs));
  return (
    <main id="main" className="page audio-quality">
      <h1>{t('audio.title')}</h1>
      <div className="controls">
        <DateRange
          from={from}
          to={to}
          max={today}
          onChange={(first, last) =>
            void navigate({ search: (old) => ({ ...old, from: first.toString(), to: last.toString() }), replace: true })
          }
        />
      </div>
      <Late of={read} />
      {read.data?.partial && <p className="late">{t('audio.partial')}</p>}
      {read.data && (
        <>
          {!limited && <Peers kind="trunk" rows={read.data.trunks} />}
          <Peers kind="agent" rows={read.data.agents} />
        </>
      )}
      <p className="small quiet foot">{t('audio.explained')}</p>
    </main>
  );
}

function Peers({ kind, rows }: { kind: 'trunk' | 'agent'; rows: AudioQualityRow[] }): ReactNode {
  const t = useText();
  const { number } = useFormats();
  const name = useNames();
  const figures = useQualityColumns<AudioQualityRow>();
  const columns = useMemo((): Column<AudioQualityRow>[] => {
    const peer = (row: AudioQualityRow) => name(row.agentId) || wordsOf(row.trunkId) || t('audio.noTrunk');
    return [
      { id: 'peer', title: t(kind === 'agent' ? 'column.agent' : 'audio.trunk'), cell: peer, by: peer },
      {
        id: 'legs',
        title: t('audio.legs'),
        cell: (it) => number(it.legCount),
        by: (it) => Number(it.legCount),
        figure: true,
      },
      {
        id: 'poor',
        title: t('audio.poorLegs'),
        cell: (it) => number(it.poorLegCount),
        by: (it) => Number(it.poorLegCount),
        figure: true,
        wide: true,
      },
      ...figures,
      {
        id: 'worst',
        title: t('audio.worst'),
        cell: (it) => <WorstCall of={it} />,
        by: (it) => it.worstMosHundredths || Infinity,
        figure: true,
        wide: true,
      },
    ];
  }, [t, number, name, figures, kind]);
  const title = t(kind === 'agent' ? 'audio.byAgent' : 'audio.byTrunk');
  return (
    <Rows
      title={title}
      none={t('audio.none')}
      columns={columns}
      rows={rows}
      id={(it) => `${it.agentId} ${it.trunkId}`}
    />
  );
}

function WorstCall({ of }: { of: AudioQualityRow }): ReactNode {
  const mos = useMos();
  if (!of.worstContactId) return '–';
  const text = `MOS ${mos(of.worstMosHundredths)}`;
  if (!of.worstCompanyId) return text;
  return (
    <Link to="/$company/calls/$contact" params={{ company: of.worstCompanyId, contact: of.worstContactId }}>
      {text}
    </Link>
  );
}
