import { useQueryClient } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { newestQuery } from '../../../api/reports/reporting';
import { useEachClient } from '../../../app/useEachClient';
import type { MessageId } from '../../../i18n/languages';
import { useFormats, useText } from '../../../i18n/text';
import { filterOf, type CallSearch } from '../../../report/contacts/calls';

const GROUPS: { title: MessageId; names: (keyof CallSearch)[] }[] = [
  { title: 'column.arrived', names: ['from', 'to', 'period'] },
  { title: 'column.queue', names: ['queue'] },
  { title: 'column.agent', names: ['agent'] },
  { title: 'column.outcome', names: ['outcome'] },
  { title: 'column.channel', names: ['channel'] },
  { title: 'column.origin', names: ['origin'] },
  { title: 'column.result', names: ['result', 'without'] },
  { title: 'metrics.metric', names: ['figure', 'term'] },
  { title: 'calls.caller', names: ['caller'] },
  { title: 'column.waited', names: ['longer', 'within'] },
];

interface Props {
  search: CallSearch;
  change: (next: CallSearch) => void;
}

/** Why the list is empty: which filter excludes how many calls, the one that excludes most first. */
export function NoCalls({ search, change }: Props): ReactNode {
  const t = useText();
  const { zone, number } = useFormats();
  const used = GROUPS.filter(({ names }) => names.some((name) => search[name]));
  const without = used.map(({ names }): CallSearch => Object.fromEntries(names.map((name) => [name, undefined])));
  const [queries, filters] = [useQueryClient(), without.map((cleared) => filterOf({ ...search, ...cleared }, zone))];
  const { results, pending } = useEachClient((company) => ({
    queryKey: ['contact-counts', company, filters],
    queryFn: async () => {
      const counts: number[] = [];
      for (const it of filters)
        counts.push(Number((await queries.fetchQuery(newestQuery(company, 1, 0, it))).totalCount));
      return counts;
    },
  }));
  const found = used
    .map(({ title }, index) => ({ title, index, count: results.reduce((sum, it) => sum + (it.data[index] ?? 0), 0) }))
    .filter((it) => !pending && it.count > 0)
    .toSorted((one, other) => other.count - one.count);
  if (used.length === 0) return <p className="lead quiet">{t('calls.none')}</p>;
  return (
    <>
      <p className="lead quiet">{t('calls.noMatch')}</p>
      <ul className="notes">
        {found.map(({ title, index, count }) => (
          <li key={title}>
            <button type="button" onClick={() => change(without[index] ?? {})}>
              {t('calls.without', { filter: t(title), count, calls: number(count) })}
            </button>
          </li>
        ))}
      </ul>
    </>
  );
}
