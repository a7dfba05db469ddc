/** The operator's leave types and quotas. */

import type { ReactNode } from 'react';

import { useFormats, useText } from '../../../i18n/text';
import { CountField, TextField, TickField, type Option } from '../fields/Fields';
import { ChipsField, Rows } from '../fields/Groups';
import { SingleDateField } from '../fields/Hours';
import { newId } from '../fields/ids';
import { WEEKDAYS } from '../fields/spans';

export function LeaveRules({ groups }: { groups: Option[] }): ReactNode {
  const t = useText();
  const { weekdayName } = useFormats();
  const weekdays = WEEKDAYS.map((it, day): Option => [it, weekdayName(day + 1, 'long')]);
  return (
    <>
      <Rows
        k="leave_types"
        note={t('leave.typesNote')}
        empty={t('leave.noTypes')}
        add={t('leave.addType')}
        blank={() => ({ id: newId('lvt'), name: '' })}
        countMax={50}
        movable
      >
        {() => (
          <>
            <TextField k="name" wide required />
            <CountField k="days" hint={t('leave.daysHint')} />
            <CountField k="carry_over_max" fallback={0} />
            <TickField k="calendar_days" />
            <TickField k="planners_only" />
            <TickField k="outside_quota" />
          </>
        )}
      </Rows>
      <Rows
        k="leave_quotas"
        note={t('leave.quotasNote')}
        empty={t('leave.noQuotas')}
        add={t('leave.addQuota')}
        blank={{ agents_max: 1 }}
        countMax={1000}
        movable
      >
        {() => (
          <>
            <CountField k="agents_max" label={t('leave.quota')} hint={t('leave.quotaHint')} required />
            <ChipsField k="staff_groups" options={groups} empty={t('roster.allGroups')} />
            <SingleDateField k="first_day" />
            <SingleDateField k="last_day" />
            <ChipsField k="weekdays" options={weekdays} empty={t('leave.allWeekdays')} />
          </>
        )}
      </Rows>
    </>
  );
}
