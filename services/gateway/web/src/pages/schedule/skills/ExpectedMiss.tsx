import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { levelsQuery, type Roster, type Week } from '../../../api/rosters';
import { useMayPlanGroups } from '../../../app/session';
import { useFormats, useText } from '../../../i18n/text';
import { coveredMisses } from './skills';

/** Names the skills that have their agents and still miss their service level when the week is played. */
export function ExpectedMiss({ week, roster }: { week: Week; roster: Roster }): ReactNode {
  const t = useText();
  const { shortPercent } = useFormats();
  const played = useQuery({ ...levelsQuery(week, roster), ...(useMayPlanGroups() ? {} : { enabled: false }) }).data;
  const [worst, ...others] = coveredMisses(roster, played?.skills ?? []);
  if (!worst) return null;
  const percent = (basisPoints = 0) => shortPercent(Math.floor(basisPoints / 100) / 100);
  return (
    <p className="short missed">
      {t('roster.expectedMiss', {
        name: worst.name,
        level: percent(worst.serviceLevelBasisPoints),
        target: percent(worst.targetBasisPoints),
        count: others.length,
      })}
    </p>
  );
}
