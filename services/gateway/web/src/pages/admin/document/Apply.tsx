import type { ReactNode } from 'react';

import { applyDirectory, type Change, type Plan } from '../../../api/admin/configuration';
import { useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { DateField } from '../../../parts/DateField';
import { Refusal } from '../../../parts/Why';
import { useChangeNames } from './PlannedChanges';

interface Props {
  fileName: string;
  document: string;
  /** Whether it overwrites what was changed in the portal. */
  forced: boolean;
  plan: Plan;
  /** Called with the revision that it became. */
  done: (revision: string) => void;
}

/** Applies what was planned, now or at a time. Refused when another revision was applied since. */
export function Apply({ fileName, document, forced, plan, done }: Props): ReactNode {
  const t = useText();
  const removals = plan.changes.filter((it) => it.kind === 'CHANGE_KIND_RETIRED');
  return (
    <Action
      title={t('config.apply')}
      effect={t('config.applyEffect', { count: plan.changes.length })}
      reasoned={false}
      act={async ({ author }, fields) => {
        const at = String(fields.get('at'));
        const effectiveAtMs = at ? String(new Date(at).getTime()) : '0';
        const command = { fileName, document, forced, author, baseRevision: plan.baseRevision, effectiveAtMs };
        const applied = await applyDirectory(command);
        const [problem] = applied.problems;
        if (problem) throw new Refusal(problem.reason);
        done(applied.revision);
      }}
    >
      {removals.length > 0 && <Removals of={removals} />}
      <DateField granularity="minute" label={t('config.at')} name="at" />
    </Action>
  );
}

const NAMED_COUNT_MAX = 8;

/** Removals need a confirmation of their own. A grave one, such as a client or a contract, needs their number typed. */
function Removals({ of }: { of: Change[] }): ReactNode {
  const t = useText();
  const { title } = useChangeNames([]);
  const count = of.length;
  const named = of.toSorted((one, other) => Number(other.grave) - Number(one.grave)).slice(0, NAMED_COUNT_MAX);
  const first = named.map(title).join(', ');
  return (
    <fieldset>
      <legend className="missed">
        <b>{t('config.removes', { count })}</b>
      </legend>
      <p className="token">
        {count > named.length ? t('alert.andMore', { first, count: count - named.length }) : first}
      </p>
      {of.some((it) => it.grave) ? (
        <label>
          {t('config.typeCount')}
          <input required pattern={String(count)} inputMode="numeric" autoComplete="off" />
        </label>
      ) : (
        <label className="choice">
          <input type="checkbox" required />
          {t('config.confirmRemovals', { count })}
        </label>
      )}
    </fieldset>
  );
}
