import type { ReactNode } from 'react';

import type { AgentFit } from '../../../api/workforce/patterns';
import type { Shift } from '../../../api/rosters';
import { useText } from '../../../i18n/text';
import { cycleDayOf, type CycleDay } from './cycle';
import { useDayText } from './dayText';

/** An agent's pattern and preference on one day of the week. */
export interface DayFit {
  pattern: CycleDay;
  preference: CycleDay;
  fixedMissed: boolean;
  preferenceMissed: boolean;
}

export const dayFitOf = (fit: AgentFit | undefined, day: number, date: string): DayFit => ({
  pattern: cycleDayOf(fit?.pattern[day]),
  preference: cycleDayOf(fit?.preferences[day]),
  fixedMissed: fit?.missedFixedDates.includes(date) ?? false,
  preferenceMissed: fit?.missedPreferenceDates.includes(date) ?? false,
});

interface Props {
  of: DayFit;
  shift: Shift | undefined;
  /** The grid makes these formats once: one set for each of its 700 cells takes seconds. */
  span: (day: CycleDay) => string;
  shiftSpan: (shift: Shift) => string;
}

/** The lines below a cell's shift. A preference that is kept shows only on a day that is still open. */
export function CellNotes({ of, shift, span, shiftSpan }: Props): ReactNode {
  const t = useText();
  const { pattern, preference, fixedMissed, preferenceMissed } = of;
  const repeated = shift && shiftSpan(shift) === span(pattern);
  const open = !shift && (pattern.kind === 'any' || pattern.kind === 'window');
  return (
    <>
      {pattern.kind !== 'any' && (
        <span className={fixedMissed ? 'cell-note outcome lost' : 'cell-note quiet'}>
          {t('roster.cellPattern', { kind: fixedMissed ? 'missing' : pattern.kind })} {!repeated && span(pattern)}
        </span>
      )}
      {(preferenceMissed || (open && preference.kind !== 'any')) && (
        <span className={preferenceMissed ? 'cell-note outcome lost' : 'cell-note quiet'}>
          {preferenceMissed && <span className="unseen">{t('roster.preferenceMissed')} </span>}
          {t('roster.cellPreference', { kind: preference.kind, span: span(preference) })}
        </span>
      )}
    </>
  );
}

/** The same in the dialog of a shift. */
export function DayFitText({ of: { pattern, preference } }: { of: DayFit }): ReactNode {
  const t = useText();
  const { whole } = useDayText();
  return (
    <>
      {pattern.kind !== 'any' && <p className="quiet">{t('roster.dayPattern', { day: whole(pattern) })}</p>}
      {preference.kind !== 'any' && <p className="quiet">{t('roster.dayPreference', { day: whole(preference) })}</p>}
    </>
  );
}
