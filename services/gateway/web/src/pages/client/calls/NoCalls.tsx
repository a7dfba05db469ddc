import { useQueries } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { newestQuery } from '../../../api/reports/reporting';
import type { MessageId } from '../../../i18n/languages';
import { useFormats, useText } from '../../../i18n/text';
import { filterOf, type CallSearch } from '../../../report/contacts/calls';

const GROUPS: { title: MessageId; names: (keyof CallSearch)[] }[] = [
  { title: 'reports.period', names: ['from', 'to'] },
  { title: 'column.queue', names: ['queue'] },
  { title: 'column.agent', names: ['agent'] },
  { title: 'column.outcome', names: ['outcome'] },
  { title: 'column.channel', names: ['channel'] },
  { title: 'column.origin', names: ['origin'] },
  { title: 'column.result', names: ['result'] },
  { title: 'metrics.metric', names: ['figure', 'term'] },
  { title: 'column.caller', names: ['caller'] },
  { title: 'column.waited', names: ['longer', 'within'] },
];

interface Props {
  company: string;
  search: CallSearch;
  change: (next: CallSearch) => void;
}

/** Why the list is empty: which filter excludes how many calls, the one that excludes most first. */
export function NoCalls({ company, search, change }: Props): ReactNode {
  const t = useText();
  const { zone, number } = useFormats();
  const used = GROUPS.filter(({ names }) => names.some((name) => search[name]));
  const without = used.map(({ names }): CallSearch => Object.fromEntries(names.map((name) => [name, undefined])));
  const counts = useQueries({
    queries: without.map((cleared) => newestQuery(company, 1, 0, filterOf({ ...search, ...cleared }, zone))),
  });
  const found = used
    .map(({ title }, index) => ({ title, index, count: Number(counts[index]?.data?.totalCount ?? 0) }))
    .filter((it) => it.count > 0)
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
