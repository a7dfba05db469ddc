import type { ReactNode } from 'react';

import type { AgentWeek } from '../../../api/rosters';
import { useFormats, useText } from '../../../i18n/text';
import { HoursCells, HoursHeadings } from './HoursColumns';

/** An agent's own hours in each week that has shifts. */
export function OwnWeeks({ weeks }: { weeks: AgentWeek[] }): ReactNode {
  const t = useText();
  const { calendarDay } = useFormats();
  if (weeks.length === 0) return null;
  return (
    <section>
      <h2>{t('roster.hoursByWeek')}</h2>
      <table className="roster-table" aria-label={t('roster.hoursByWeek')}>
        <thead>
          <tr>
            <th scope="col">{t('roster.weekFrom')}</th>
            <HoursHeadings among={weeks} />
          </tr>
        </thead>
        <tbody>
          {weeks.map((it) => (
            <tr key={it.week}>
              <th scope="row">{calendarDay(it.week)}</th>
              <HoursCells of={it} among={weeks} />
            </tr>
          ))}
        </tbody>
      </table>
      {weeks.some((it) => it.balanceMs !== undefined) && <p className="quiet small">{t('roster.balanceNote')}</p>}
    </section>
  );
}
