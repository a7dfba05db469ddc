import { useQuery, useQueryClient } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { plannedQuery, withdrawRevision, type Planned } from '../../api/desk/commands';
import { useFormats, useText } from '../../i18n/text';
import { Action } from '../../parts/Action';
import { Late } from '../../parts/Late';
import { Refusal } from '../../parts/Why';
import { ChangeList } from './PlannedChanges';

/** Revisions that count from a later date on, and the way to the earlier ones. */
export function PlannedRevisions(): ReactNode {
  const t = useText();
  const read = useQuery(plannedQuery);
  return (
    <section>
      <h2>{t('planned.title')}</h2>
      <Late of={read} />
      {read.data?.length === 0 && <p className="quiet">{t('planned.none')}</p>}
      <ul className="planned">
        {read.data?.map((it) => (
          <Revision key={it.revision} of={it} />
        ))}
      </ul>
      <p className="foot">
        <Link to="/admin/audit" search={{ action: 'configuration_applied' }}>
          {t('planned.history')}
        </Link>
      </p>
    </section>
  );
}

function Revision({ of }: { of: Planned }): ReactNode {
  const t = useText();
  const { dayTime } = useFormats();
  const queries = useQueryClient();
  const withdraw = async (author: string) => {
    const { problems } = await withdrawRevision(of.revision, author);
    if (problems[0]) throw new Refusal(problems[0].reason);
    await queries.invalidateQueries(plannedQuery);
  };
  const values = { revision: of.revision, time: dayTime(of.effectiveAtMs), author: of.author };
  return (
    <li>
      <details>
        <summary>
          <b>{t('planned.one', values)}</b>{' '}
          <span className="quiet">{t('planned.changes', { count: of.changes.length })}</span>
        </summary>
        <ChangeList of={of.changes} />
        <Action
          title={t('planned.withdraw')}
          about={t('planned.revision', values)}
          effect={t('planned.withdrawEffect')}
          act={({ author }) => withdraw(author)}
          reasoned={false}
        />
      </details>
    </li>
  );
}
