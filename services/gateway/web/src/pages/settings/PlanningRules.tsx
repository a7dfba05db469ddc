import type { ReactNode } from 'react';

import { useBreakReasons } from '../../api/desk/directory';
import { RosterRules } from '../admin/forms/RosterFields';
import { StaffGroupRows } from '../admin/forms/SharingFields';
import { SettingsPage } from './SettingsPage';
import { useOptions } from './useOptions';

export function PlanningRules(): ReactNode {
  return (
    <SettingsPage
      section="planning"
      keys={['staff_groups', 'rosters']}
      title="settings.planning"
      lead="settings.planning.lead"
    >
      <StaffGroupRows queues={useOptions('que')} teams={useOptions('tem')} calendars={useOptions('cal')} />
      <RosterRules reasons={useBreakReasons()?.map((it) => it.reason) ?? []} />
    </SettingsPage>
  );
}
