import { useState, type ReactNode } from 'react';

import { useNames } from '../../../api/names';
import { Problem } from '../../../api/problem';
import { useRosterChange } from '../../../api/rosters';
import { recordAbsence } from '../../../api/workforce/leave';
import { compareNames } from '../../../format/text';
import { useText } from '../../../i18n/text';
import { Action, type Override } from '../../../parts/Action';
import { LeaveFields, readLeave } from './LeaveFields';

const record = (fields: FormData) =>
  recordAbsence(String(fields.get('agent')), { ...readLeave(fields), limitsIgnored: fields.has('limitsIgnored') });

/** Records approved leave. After a refusal by a balance or a quota, the planner may insist. */
export function RecordAbsence({ among }: { among: string[] }): ReactNode {
  const t = useText();
  const change = useRosterChange();
  const override: Override = {
    appliesTo: (error) => error instanceof Problem && error.reason === 'RULES_BROKEN',
    scope: ['agent', 'type', 'partDay', 'first', 'last', 'start', 'end'],
    field: (
      <label className="choice">
        <input name="limitsIgnored" type="checkbox" />
        {t('leave.recordAnyway')}
      </label>
    ),
  };
  return (
    <Action
      title={t('roster.absence')}
      effect={t('roster.absenceEffect')}
      signed={false}
      override={override}
      act={(_, fields) => change(record(fields))}
    >
      <AbsenceFields among={among} />
    </Action>
  );
}

function AbsenceFields({ among }: { among: string[] }): ReactNode {
  const t = useText();
  const name = useNames();
  const sorted = among.toSorted((one, other) => compareNames(name(one), name(other)));
  const [agent = sorted[0], setAgent] = useState<string>();
  return (
    <>
      <label>
        {t('column.agent')}
        <select name="agent" required value={agent} onChange={({ target }) => setAgent(target.value)}>
          {sorted.map((it) => (
            <option key={it} value={it}>
              {name(it)}
            </option>
          ))}
        </select>
      </label>
      {agent && <LeaveFields agent={agent} planner />}
    </>
  );
}
