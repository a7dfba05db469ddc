import { useQuery, useQueryClient } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { DIRECTORY, plannedQuery, withdrawRevision, type Planned } from '../../../api/admin/configuration';
import { usePersonNames } from '../../../api/admin/personNames';
import { useFormats, useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { Late } from '../../../parts/Late';
import { Refusal } from '../../../parts/Why';
import { ChangeList } from '../document/PlannedChanges';

/** Revisions that count from a later date on. */
export function PlannedRevisions(): ReactNode {
  const t = useText();
  const read = useQuery(plannedQuery);
  if (!read.isError && !read.data?.length) return null;
  return (
    <section>
      <h2>{t('planned.title')}</h2>
      <Late of={read} />
      <ul className="planned">
        {read.data?.map((it) => (
          <Revision key={it.revision} of={it} />
        ))}
      </ul>
    </section>
  );
}

function Revision({ of }: { of: Planned }): ReactNode {
  const t = useText();
  const { dayTime } = useFormats();
  const queries = useQueryClient();
  const person = usePersonNames();
  const withdraw = async (author: string) => {
    const { problems } = await withdrawRevision(of.revision, author);
    if (problems[0]) throw new Refusal(problems[0].reason);
    await queries.invalidateQueries({ queryKey: [DIRECTORY] });
  };
  const values = { revision: of.revision, time: dayTime(of.effectiveAtMs), author: person(of.author) };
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
