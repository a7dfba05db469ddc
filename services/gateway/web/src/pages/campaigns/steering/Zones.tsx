import type { ReactNode } from 'react';

import type { Supply, ZoneSupply } from '../../../api/campaigns/steering';
import { ServerText, useFormats, useText } from '../../../i18n/text';
import type { Column } from '../../../parts/DataTable';
import { Rows } from '../../../parts/Rows';
import { localTime } from './localTime';

/** The waiting leads by time zone, and when their calling hours end or open. */
export function Zones({ of: { zones, countedAtMs } }: { of: Supply }): ReactNode {
  const t = useText();
  const { number, locale, city } = useFormats();
  const times = (it: ZoneSupply, atMs: string) =>
    [...new Set(it.timeZones.map((zone) => localTime(atMs, countedAtMs, zone, locale)))].join(' / ') || '–';
  const opening = (it: ZoneSupply) => {
    if (it.obstacle) return <ServerText of={it.obstacle} className="missed" />;
    if (it.changesAtMs === '0') return t(it.open ? 'campaign.zones.always' : 'campaign.zones.closed');
    if (it.open) return t('campaign.zones.until', { time: times(it, it.changesAtMs) });
    const minutes = Math.ceil((Number(it.changesAtMs) - Number(countedAtMs)) / 60_000);
    const hours = Math.floor(minutes / 60);
    if (hours >= 24) return t('campaign.zones.from', { time: times(it, it.changesAtMs) });
    return t('campaign.zones.in', { hours, minutes: minutes % 60 });
  };
  const heading = (id: string) => ({ id, title: t('campaign.zones.column', { id }) });
  const columns: Column<ZoneSupply>[] = [
    {
      ...heading('zone'),
      cell: (it) => (
        <span className={`outcome ${it.open ? '' : it.obstacle ? 'lost' : 'supply-waiting'}`}>
          {it.timeZones.map(city).join(' / ') || t('campaign.zones.unknown')}
        </span>
      ),
    },
    { ...heading('time'), cell: (it) => times(it, countedAtMs) },
    { ...heading('open'), cell: opening },
    { ...heading('leads'), figure: true, cell: (it) => number(it.leadCount) },
  ];
  const title = t('campaign.zones.title', { open: zones.filter((it) => it.open).length, count: zones.length });
  return (
    <Rows
      title={title}
      none={t('campaign.zones.none')}
      columns={columns}
      rows={zones}
      id={(it) => String(zones.indexOf(it))}
    />
  );
}
