/** The columns of a table for work, overtime and balance. Those that would be empty in `among` are left out. */

import type { ReactNode } from 'react';

import type { AgentWeek } from '../../../api/rosters';
import { useText } from '../../../i18n/text';
import { useHoursText } from '../figures';

const anyOvertime = (weeks: AgentWeek[]) => weeks.some((it) => it.overtimeMs !== '0');
const anyBalance = (weeks: AgentWeek[]) => weeks.some((it) => it.balanceMs !== undefined);

export function HoursHeadings({ among }: { among: AgentWeek[] }): ReactNode {
  const t = useText();
  return (
    <>
      <th scope="col">{t('roster.work')}</th>
      {anyOvertime(among) && <th scope="col">{t('roster.overtime')}</th>}
      {anyBalance(among) && <th scope="col">{t('roster.balance')}</th>}
    </>
  );
}

export function HoursCells({ of, among }: { of: AgentWeek; among: AgentWeek[] }): ReactNode {
  const text = useHoursText();
  return (
    <>
      <td>
        {text.work(of)} <span className="cell-note quiet">{text.leave(of)}</span>
      </td>
      {anyOvertime(among) && <td>{of.overtimeMs === '0' ? '–' : <b>{text.overtime(of)}</b>}</td>}
      {anyBalance(among) && <td>{text.balance(of) || '–'}</td>}
    </>
  );
}
