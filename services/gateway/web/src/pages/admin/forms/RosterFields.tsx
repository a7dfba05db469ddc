import type { ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { partsOf, unused } from '../changes/edits';
import { CountField, PercentField, SpanField, TextField, TextsField, TickField } from '../fields/Fields';
import { More, Rows } from '../fields/Groups';
import { Part, useBound } from '../fields/scope';

/** The operator's work rules, shift templates and rules of adherence. */
export function RosterFields(): ReactNode {
  const t = useText();
  return (
    <More title={t('setup.key.rosters')} keys="rosters">
      <Part at="rosters">
        <WorkRules />
        <Rows k="shift_templates" add={t('roster.addTemplate')} blank={{ starts: '08:00', length: '8h30m' }}>
          {() => (
            <>
              <TextField k="starts" placeholder="07:00-13:00" required />
              <SpanField k="every" unit="minutes" fallback={60} />
              <SpanField k="length" unit="hours" />
              <TextsField k="breaks" placeholder="15m, 30m" />
              <TextsField k="staff_groups" />
            </>
          )}
        </Rows>
        <Part at="adherence">
          <SpanField k="tolerance" fallback={60} />
          <PercentField k="target" label={t('roster.adherenceTarget')} fallback={90} />
          <TextsField k="break_reasons" />
          <TextsField k="training_reasons" />
          <TickField k="count_outside_shift" />
        </Part>
      </Part>
    </More>
  );
}

function WorkRules(): ReactNode {
  const t = useText();
  const rows = partsOf(useBound('work_rules').value);
  const id = unused('wrk_germany', (it) => rows.some((row) => row.id === it));
  return (
    <Rows k="work_rules" note={t('roster.rulesNote')} add={t('roster.addRules')} blank={{ id, preset: 'germany' }}>
      {() => (
        <>
          <TextField k="id" required />
          <SpanField k="day_max" unit="hours" />
          <SpanField k="week_max" unit="hours" />
          <SpanField k="rest_min" unit="hours" />
          <CountField k="work_days_max" />
          <CountField k="days_off_min" />
          <CountField k="weekends_max" />
          <SpanField k="break_min" unit="minutes" />
          <SpanField k="without_break_max" unit="hours" />
          <Rows k="breaks" add={t('roster.addBreak')} blank={{ above: '6h', length: '30m' }}>
            {() => (
              <>
                <SpanField k="above" unit="hours" />
                <SpanField k="length" unit="minutes" />
              </>
            )}
          </Rows>
        </>
      )}
    </Rows>
  );
}
