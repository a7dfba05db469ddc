/** Work rules have no name, and the server stores a preset as its values. */

import { useText } from '../../../i18n/text';
import { partsOf, same, textOf, type Fields, type Json } from '../changes/edits';
import type { Option } from './Fields';
import { msOfSpan } from './spans';

/** The preset `germany`, as `WorkRules::germany` has it. */
export const GERMAN_LAW: Fields = {
  day_max: '10h',
  week_max: '48h',
  rest_min: '11h',
  work_days_max: 6,
  breaks: [
    { above: '6h', length: '30m' },
    { above: '9h', length: '45m' },
  ],
  break_min: '15m',
  without_break_max: '6h',
};

/** `48h` equals `2d`. */
const measure = (value: Json | undefined) => msOfSpan(textOf(value)) ?? value;

const keepsPreset = (rules: Fields) =>
  Object.keys({ ...rules, ...GERMAN_LAW }).every(
    (key) => key === 'id' || same(measure(rules[key]), measure(GERMAN_LAW[key])),
  );

/** Names each of `rosters.work_rules` by its number, and by the preset whose values it has. */
export function useWorkRuleOptions(): (rules: Json | undefined) => Option[] {
  const t = useText();
  return (rules) =>
    partsOf(rules).map((it, at) => [textOf(it.id), t('roster.rulesName', { number: at + 1, german: keepsPreset(it) })]);
}
