import type { ReactNode } from 'react';

import type { Change, Plan } from '../../../api/admin/configuration';
import { usePersonNames } from '../../../api/admin/personNames';
import { ServerText, useText } from '../../../i18n/text';
import { useSetup } from '../changes/context';

const KINDS = {
  CHANGE_KIND_RETIRED: 'change.retired',
  CHANGE_KIND_CHANGED: 'change.changed',
  CHANGE_KIND_ADDED: 'change.added',
} as const;

/** What a document would do, in words. */
export function PlannedChanges({ plan }: { plan: Plan }): ReactNode {
  const t = useText();
  if (plan.problems.length > 0) return null;
  if (plan.changes.length === 0) return <p className="lead">{t('config.same', { revision: plan.baseRevision })}</p>;
  return (
    <>
      <h2>{t('config.changes', { count: plan.changes.length, revision: plan.baseRevision })}</h2>
      <ChangeList of={plan.changes} />
    </>
  );
}

/** Looks up the name of an id, and of a change's subject. Only the changes know the names that they bring. */
export function useChangeNames(changes: Change[]) {
  const [setup, person] = [useSetup(), usePersonNames()];
  const planned = new Map(changes.map((it) => [it.subjectKey, it.subjectName]));
  const name = (id: string) => planned.get(id) || setup.name(id);
  const title = (it: Change) => it.subjectName || (it.subjectKind === 'person' ? person : setup.name)(it.subjectKey);
  return { name, title };
}

/** Removals first, the grave ones at the top; then changes and additions. */
export function ChangeList({ of }: { of: Change[] }): ReactNode {
  const { name, title } = useChangeNames(of);
  const t = useText();
  return Object.entries(KINDS).map(([kind, word]) => {
    const changes = of
      .filter((change) => change.kind === kind)
      .toSorted((one, other) => Number(other.grave) - Number(one.grave));
    return (
      changes.length > 0 && (
        <section key={kind}>
          <h3>{t(word, { count: changes.length })}</h3>
          <ul className={`changes ${kind}`}>
            {changes.map((change) => (
              <li key={`${change.subjectKind} ${change.subjectKey} ${change.detail}`}>
                <b>{title(change)}</b>{' '}
                <span className="quiet">{t('change.subject', { kind: change.subjectKind })}</span>
                {change.approverCompanyId && (
                  <p className="small missed">{t('approvals.waitsFor', { client: name(change.approverCompanyId) })}</p>
                )}
                {/* `offer_timeout 15 s → 20 s; …` */}
                {change.detail && (
                  <p className="small">
                    <ServerText of={change.detail} name={name} />
                  </p>
                )}
              </li>
            ))}
          </ul>
        </section>
      )
    );
  });
}
