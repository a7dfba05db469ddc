import { useQuery } from '@tanstack/react-query';
import { useMemo, type ReactNode } from 'react';

import { needQuery, staffGroupsQuery, type StaffGroup, type StaffingDay } from '../../api/reports/forecast';
import { useFormats, useText } from '../../i18n/text';
import type { Column } from '../../parts/DataTable';
import { Late } from '../../parts/Late';
import { Rows } from '../../parts/Rows';
import { whole } from './week';

const HOUR_MS = 3_600_000;

/** The agents needed in a week by each staff group that serves a client. */
export function Need({ company, week }: { company: string; week: string }): ReactNode {
  const read = useQuery(staffGroupsQuery);
  if (!read.data) return <Late of={read} />;
  const groups = read.data.staffGroups.filter((it) => it.companyIds.includes(company));
  return groups.map((group) => <GroupNeed key={group.staffGroupId} group={group} week={week} />);
}

function GroupNeed({ group, week }: { group: StaffGroup; week: string }): ReactNode {
  const t = useText();
  const { calendarDay, number, time } = useFormats();
  const read = useQuery(needQuery(group.staffGroupId, week));
  const columns = useMemo((): Column<StaffingDay>[] => {
    const peak = ({ intervals }: StaffingDay) => {
      const [most] = intervals.toSorted((one, other) => other.agentCount - one.agentCount);
      return most?.agentCount ? t('forecast.need.at', { count: most.agentCount, time: time(most.fromMs) }) : '–';
    };
    const backlog = (day: StaffingDay) =>
      number(Math.round(day.intervals.reduce((sum, it) => sum + it.backlogAgentCount, 0) / 4));
    return [
      { id: 'day', title: t('forecast.dayTitle'), cell: (it) => calendarDay(it.date) },
      {
        id: 'contacts',
        title: t('forecast.need.contacts'),
        cell: (it) => number(whole(it.forecastHundredths)),
        figure: true,
      },
      { id: 'peak', title: t('forecast.need.peak'), cell: peak, figure: true },
      {
        id: 'hours',
        title: t('forecast.need.hours'),
        cell: (it) => number(Math.round(Number(it.neededMs) / HOUR_MS)),
        figure: true,
      },
      { id: 'backlog', title: t('forecast.need.backlog'), cell: backlog, figure: true, wide: true },
    ];
  }, [t, calendarDay, number, time]);
  if (!read.data) return <Late of={read} />;
  return (
    <Rows
      title={t('forecast.need.title', { group: group.name })}
      none="–"
      columns={columns}
      rows={read.data.days}
      id={(it) => it.date}
    />
  );
}
