import type { WorkItem } from '../../api/desk/work';

/** Why a case opened the contact; `undefined` if a customer did. */
export const caseWorkReason = (item: WorkItem | undefined): string | undefined =>
  item?.caseWorkReason === 'CASE_WORK_REASON_UNSPECIFIED' ? undefined : item?.caseWorkReason;
