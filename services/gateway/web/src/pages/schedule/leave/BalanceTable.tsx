import { useState, type ReactNode } from 'react';

import { useNames } from '../../../api/names';
import { useRosterChange } from '../../../api/rosters';
import { setLeaveAllowance, type LeaveBalance, type LeaveCalendar } from '../../../api/workforce/leave';
import { useFormats, useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';

const FIGURES = ['allowance', 'carried', 'approved', 'requested', 'left'] as const;

interface Props {
  balances: LeaveBalance[];
  types: LeaveCalendar['leaveTypes'];
  year: number;
}

/** The agents' days of each leave type in a year. */
export function BalanceTable({ balances, types, year }: Props): ReactNode {
  const t = useText();
  const name = useNames();
  const { number } = useFormats();
  const change = useRosterChange();
  const typeName = (of: LeaveBalance) => types.find((it) => it.leaveTypeId === of.leaveTypeId)?.name;
  const set = ({ agentId, leaveTypeId }: LeaveBalance, fields: FormData) =>
    setLeaveAllowance(agentId, {
      leaveTypeId,
      yearNumber: year,
      recurring: fields.has('recurring'),
      ...(fields.has('days') && { dayHundredths: Math.round(Number(fields.get('days')) * 100) }),
    });
  const title = t('leave.balances', { year: String(year) });
  return (
    <>
      <h2>{title}</h2>
      <div className="balance-table">
        <table className="roster-table" aria-label={title}>
          <thead>
            <tr>
              <th scope="col">{t('column.agent')}</th>
              <th scope="col">{t('leave.type')}</th>
              {FIGURES.map((figure) => (
                <th key={figure} scope="col">
                  {t('leave.figure', { figure })}
                </th>
              ))}
              <td />
            </tr>
          </thead>
          <tbody>
            {balances.map((it) => (
              <tr key={`${it.agentId} ${it.leaveTypeId}`}>
                <th scope="row">{name(it.agentId)}</th>
                <td>{typeName(it)}</td>
                {FIGURES.map((figure) => (
                  <td key={figure} className={it[`${figure}Hundredths`] < 0 ? 'missed' : undefined}>
                    {number(it[`${figure}Hundredths`] / 100)}
                    {figure === 'allowance' && it.ownAllowance && <span className="quiet"> {t('leave.own')}</span>}
                  </td>
                ))}
                <td>
                  <Action
                    title={t('leave.setAllowance')}
                    about={`${name(it.agentId)}, ${typeName(it)}`}
                    signed={false}
                    act={(_, fields) => change(set(it, fields))}
                  >
                    <AllowanceFields of={it} year={year} />
                  </Action>
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </>
  );
}

function AllowanceFields({ of, year }: { of: LeaveBalance; year: number }): ReactNode {
  const t = useText();
  const [ofType, setOfType] = useState(false);
  return (
    <>
      <label>
        {t('leave.daysIn', { year: String(year) })}
        <input
          name="days"
          type="number"
          min={0}
          max={366}
          step={0.01}
          required
          disabled={ofType}
          defaultValue={of.allowanceHundredths / 100}
        />
      </label>
      <label className="choice">
        <input type="checkbox" checked={ofType} onChange={({ target }) => setOfType(target.checked)} />
        {t('leave.typeAllowance')}
      </label>
      <label className="choice">
        <input name="recurring" type="checkbox" />
        {t('leave.recurring')}
      </label>
    </>
  );
}
