import type { ShiftRequest } from '../../../api/rosters';
import { useFormats, useText } from '../../../i18n/text';
import { useRosterFormats } from '../figures';

/** The words for a request for leave. */
export function useLeaveText() {
  const t = useText();
  const { weekday } = useFormats();
  const { span } = useRosterFormats();
  const when = (it: ShiftRequest) =>
    it.partDay
      ? `${weekday(it.fromMs)} ${span(it)}`
      : [...new Set([weekday(it.fromMs), weekday(Number(it.toMs) - 1)])].join(' – ');
  return {
    /** The server names a removed type by its id. */
    type: (it: ShiftRequest) =>
      it.leaveTypeName === it.leaveTypeId ? t('roster.kind', { kind: 'leave' }) : it.leaveTypeName,
    /** With the days that it counts as. Declined or withdrawn leave has none. */
    period: (it: ShiftRequest) =>
      it.dayHundredths > 0 ? `${when(it)} (${t('leave.days', { count: it.dayHundredths / 100 })})` : when(it),
  };
}
