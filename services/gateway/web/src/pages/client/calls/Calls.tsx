import '../reports/reports.css';

import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { useNavigate, useParams, useSearch } from '@tanstack/react-router';
import { lazy, Suspense, useCallback, useMemo, type ReactNode } from 'react';

import { contactsQuery, newestQuery } from '../../../api/reports/reporting';
import { useMay } from '../../../app/session';
import { useTitle } from '../../../app/title';
import { useFormats, useText } from '../../../i18n/text';
import { DataTable } from '../../../parts/DataTable';
import { Late } from '../../../parts/Late';
import { boundsOf, filterOf } from '../../../report/contacts/calls';
import { useContactColumns } from '../../../report/contacts/contactColumns';
import { CallFilters } from './CallFilters';
import { NoCalls } from './NoCalls';

const ExportList = lazy(() => import('../exports/ExportList'));

const NEWEST_COUNT = 100;
const NEWEST_MS = 5000;

/** The calls that match, newest first. New ones wait behind a button, so that no row moves under the reader's hand. */
export function Calls(): ReactNode {
  const t = useText();
  const { zone, number } = useFormats();
  const { company } = useParams({ from: '/$company/calls' });
  const search = useSearch({ from: '/$company/calls' });
  const navigate = useNavigate({ from: '/$company/calls' });
  useTitle(t('nav.contacts'));
  const filter = useMemo(() => filterOf(search, zone), [search, zone]);
  const columns = useContactColumns(company);
  const read = useInfiniteQuery(contactsQuery(company, filter));
  const rows = useMemo(() => read.data?.pages.flatMap((page) => page.contacts) ?? [], [read.data]);
  const total = Number(read.data?.pages[0]?.totalCount ?? 0);
  const mayExport = useMay('export');
  const { fromMs, toMs } = boundsOf(search, zone);
  const over = toMs !== null && toMs < read.dataUpdatedAt;
  const newest = useQuery(newestQuery(company, NEWEST_COUNT, over ? 0 : NEWEST_MS, filter)).data;
  const count = newCount(newest, rows[0]?.contactId, total);
  const { fetchNextPage, hasNextPage, isFetchingNextPage } = read;
  const more = useCallback(() => {
    if (hasNextPage && !isFetchingNextPage) void fetchNextPage();
  }, [fetchNextPage, hasNextPage, isFetchingNextPage]);
  const change = (next: Partial<typeof search>) =>
    void navigate({ search: (old) => ({ ...old, ...next }), replace: true });
  return (
    <main id="main" className="page">
      <div className="heading">
        <h1>{total > 0 ? t('calls.total', { count: total, calls: number(total) }) : t('nav.contacts')}</h1>
        <div className="acts">
          {count > 0 && (
            <button type="button" onClick={() => void read.refetch()}>
              {t('calls.new', { count })}
            </button>
          )}
          {mayExport && total > 0 && (
            <Suspense>
              <ExportList company={company} what="contacts" filter={filter} fromMs={fromMs} toMs={toMs} />
            </Suspense>
          )}
        </div>
      </div>
      <CallFilters company={company} search={search} change={change} />
      <Late of={read} />
      {read.data && rows.length === 0 ? (
        <NoCalls company={company} search={search} change={change} />
      ) : (
        <DataTable label={t('nav.contacts')} columns={columns} rows={rows} id={(it) => it.contactId} onEnd={more} />
      )}
    </main>
  );
}

/** How many calls match that are not in the list yet. */
function newCount(
  newest: { contacts: { contactId: string }[]; totalCount: string } | undefined,
  first: string | undefined,
  total: number,
): number {
  if (!newest) return 0;
  const known = newest.contacts.findIndex((it) => it.contactId === first);
  return known >= 0 ? known : Math.max(newest.contacts.length, Number(newest.totalCount) - total || 0);
}
