/** The assumptions of a hiring plan in the planner's units, as the form and the address hold them. */

import type { HiringAssumptions } from '../../../api/workforce/hiring';
import type { Search } from '../../../app/searchValues';
import { readAmount } from '../../../format/typed';

/** The limits are the server's. A field that starts empty is optional. */
export const FIELDS = {
  months: { first: '12', min: 1, max: 18, step: 1 },
  growth: { first: '0', min: -20, max: 20, step: 'any' },
  attrition: { first: '3', min: 0, max: 50, step: 'any' },
  shrinkage: { first: '25', min: 0, max: 90, step: 'any' },
  hours: { first: '', min: 1, max: 60, step: 'any' },
  recruiting: { first: '2', min: 0, max: 52, step: 'any' },
  training: { first: '4', min: 0, max: 52, step: 'any' },
  dropout: { first: '10', min: 0, max: 90, step: 'any' },
  ramp: { first: '4', min: 0, max: 52, step: 'any' },
  speed: { first: '70', min: 0, max: 100, step: 'any' },
  cost: { first: '', min: 0, max: 10_000_000, step: 0.01 },
} as const;

export type FieldName = keyof typeof FIELDS;
export type Assumed = Record<FieldName, string>;

/** Reads an address or a form. A value that is missing or out of range becomes the field's first. */
export function assumedIn(search: Search): Assumed {
  const entries = Object.entries(FIELDS).map(([name, { first, min, max, step }]) => {
    const value = Number(String(search[name]).trim() || NaN);
    const valid = value >= min && value <= max && (step !== 1 || Number.isInteger(value));
    return [name, valid ? String(Number(value.toFixed(6))) : first];
  });
  return Object.fromEntries(entries) as Assumed;
}

export function requestOf(assumed: Assumed, priced: boolean): HiringAssumptions {
  const times = (name: FieldName, factor: number) => Math.round(Number(assumed[name]) * factor);
  const cost = readAmount(assumed.cost, '', '.');
  return {
    monthCount: times('months', 1),
    growthBasisPoints: times('growth', 100),
    attritionBasisPoints: times('attrition', 100),
    shrinkageBasisPoints: times('shrinkage', 100),
    weekMs: String(times('hours', 3_600_000)),
    recruitingDayCount: times('recruiting', 7),
    trainingDayCount: times('training', 7),
    trainingAttritionBasisPoints: times('dropout', 100),
    rampUpDayCount: times('ramp', 7),
    rampUpBasisPoints: times('speed', 100),
    hireMicros: String(priced && 'micros' in cost ? cost.micros : 0),
  };
}
