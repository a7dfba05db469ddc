import type { ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { AGENT_COUNT_MAX, AgentPicker } from '../AgentPicker';
import { DAY_COUNT_MAX, WEEK_DAY_COUNT, wholeWeeks, type CycleDay } from './cycle';

/** The further agents of a pattern, in order, and the stagger in days as it is typed. */
export interface Sharing {
  agentIds: string[];
  stagger: string;
}

interface Props {
  among: string[];
  days: CycleDay[];
  sharing: Sharing;
  onChange: (sharing: Sharing) => void;
}

export function FurtherAgents({ among, days, sharing, onChange }: Props): ReactNode {
  const t = useText();
  if (among.length === 0) return null;
  const { agentIds, stagger } = sharing;
  const place = (nth: number) => {
    const dayCount = ((nth + 1) * Number(stagger)) % days.length;
    const weekly = wholeWeeks(days) && dayCount % WEEK_DAY_COUNT === 0;
    return dayCount === 0
      ? t('roster.inStep')
      : t('roster.ahead', { weekly, count: dayCount / (weekly ? WEEK_DAY_COUNT : 1) });
  };
  return (
    <fieldset className="further-agents">
      <legend>
        <b>{t('roster.furtherAgents')}</b>
      </legend>
      <AgentPicker
        among={among}
        chosen={agentIds}
        onChange={(chosen) => onChange({ ...sharing, agentIds: chosen })}
        // The request also has the agent whose pattern is edited.
        countMax={AGENT_COUNT_MAX - 1}
        note={place}
      />
      {agentIds.length > 0 && (
        <div>
          <label>
            {t('roster.stagger')}
            <input
              type="number"
              min={0}
              max={DAY_COUNT_MAX - 1}
              required
              value={stagger}
              onChange={({ target }) => onChange({ ...sharing, stagger: target.value })}
            />
          </label>
          <p className="quiet small">{t('roster.staggerNote')}</p>
        </div>
      )}
    </fieldset>
  );
}
