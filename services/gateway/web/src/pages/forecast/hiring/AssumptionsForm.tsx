import { useId, useState, type FormEvent, type ReactNode } from 'react';

import type { HiringPlan } from '../../../api/workforce/hiring';
import { useFormats, useText } from '../../../i18n/text';
import { assumedIn, FIELDS, type Assumed, type FieldName } from './assumptions';
import { HOUR_MS } from './figures';

const SETS = [
  { set: 'demand', names: ['months', 'growth'], hints: ['growth'] },
  { set: 'staff', names: ['attrition', 'shrinkage', 'hours'], hints: ['shrinkage', 'hours'] },
  { set: 'classes', names: ['recruiting', 'training', 'dropout', 'ramp', 'speed', 'cost'], hints: ['speed'] },
] as const;

interface Props {
  /** What the address holds. */
  assumed: Assumed;
  /** The plan on screen, for its currency and its weekly hours. */
  plan: HiringPlan | undefined;
  priced: boolean;
  working: boolean;
  calculate: (assumed: Assumed) => void;
}

export function AssumptionsForm({ assumed, plan, priced, working, calculate }: Props): ReactNode {
  const t = useText();
  const id = useId();
  const { number } = useFormats();
  // Edits end when the address changes, as with the browser's Back.
  const address = JSON.stringify(assumed);
  const [edited, setEdited] = useState({ address, typed: assumed });
  if (edited.address !== address) setEdited({ address, typed: assumed });
  const submit = (event: FormEvent) => {
    event.preventDefault();
    calculate(assumedIn(edited.typed));
  };
  const field = (name: FieldName, hinted: boolean) => {
    const { first, ...limits } = FIELDS[name];
    const usual = name === 'hours' && plan && !assumed.hours && !working;
    return (
      <label key={name}>
        {t(`hiring.field.${name}`)}
        {name === 'cost' && plan?.currency && `, ${plan.currency}`}
        <input
          type="number"
          {...limits}
          required={first !== ''}
          placeholder={usual ? number(Number(plan.weekMs) / HOUR_MS) : undefined}
          aria-describedby={hinted ? id + name : undefined}
          value={edited.typed[name]}
          onChange={({ target }) => setEdited({ address, typed: { ...edited.typed, [name]: target.value } })}
        />
      </label>
    );
  };
  return (
    <form className="assumptions" aria-label={t('hiring.assumptions')} onSubmit={submit}>
      {SETS.map(({ set, names, hints }) => (
        <fieldset key={set} className={`inline of-${set}`}>
          <legend>{t(`hiring.set.${set}`)}</legend>
          {names.map(
            (name) =>
              (priced || name !== 'cost') &&
              field(
                name,
                hints.some((it) => it === name),
              ),
          )}
          <p className="small quiet">
            {hints.map((name) => (
              <span key={name} id={id + name}>
                {t(`hiring.hint.${name}`)}{' '}
              </span>
            ))}
          </p>
        </fieldset>
      ))}
      <div className="controls">
        <button type="submit" className="main">
          {t('hiring.calculate')}
        </button>
        <span role="status">{working && t('hiring.working')}</span>
        {!working && <span className="small quiet">{t('hiring.kept')}</span>}
      </div>
    </form>
  );
}
