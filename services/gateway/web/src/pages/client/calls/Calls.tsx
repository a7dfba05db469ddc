import '../reports/reports.css';
import './calls.css';

import { useInfiniteQuery } from '@tanstack/react-query';
import { useNavigate, useSearch } from '@tanstack/react-router';
import { lazy, Suspense, useCallback, useEffect, type ReactNode } from 'react';

import { contactsQuery } from '../../../api/reports/contactList';
import { newestQuery } from '../../../api/reports/reporting';
import { useClient } from '../../../app/client';
import { useNow } from '../../../app/now';
import { useMay } from '../../../app/session';
import { useTitle } from '../../../app/title';
import { useClients, useEachClient } from '../../../app/useEachClient';
import { Text, useFormats, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { Why } from '../../../parts/Why';
import { boundsOf, daysOf, filterOf } from '../../../report/contacts/calls';
import { CallFilters } from './CallFilters';
import { ContactTable } from './ContactTable';
import { NoCalls } from './NoCalls';

const ExportList = lazy(() => import('../exports/ExportList'));

/** How many of a client’s newest contacts are polled, and how often. */
const POLL_ONE = { size: 100, everyMs: 5000 };
const POLL_SEVERAL = { size: 1, everyMs: 30_000 };

/** The calls that match, newest first. New ones wait behind a button, so that no row moves under the reader's hand. */
export function Calls(): ReactNode {
  const t = useText();
  const { zone, number, list } = useFormats();
  const [company, clients] = [useClient(), useClients()];
  const search = useSearch({ from: '/$company/calls' });
  const navigate = useNavigate({ from: '/$company/calls' });
  useTitle(t('nav.contacts'));
  const now = useNow(60_000);
  const [companies, filter] = [clients.map((it) => it.companyId), filterOf(search, zone, now)];
  const read = useInfiniteQuery(contactsQuery(companies, filter));
  const { cursors = [], failed = [] } = read.data?.pages[0] ?? {};
  // The server's count includes the contacts that a team's supervisor does not get.
  const counts = read.hasNextPage ? cursors.map((it) => it.total) : read.data?.pages.map((it) => it.contacts.length);
  const total = counts?.reduce((sum, it) => sum + it, 0) ?? 0;
  const mayExport = useMay('export');
  const { fromMs, toMs } = boundsOf(daysOf(search, zone, now), zone);
  const over = toMs !== null && toMs < read.dataUpdatedAt;
  const { size, everyMs } = company ? POLL_ONE : POLL_SEVERAL;
  const newest = useEachClient((id) => newestQuery(id, size, everyMs, filter), read.data && !over ? clients : []);
  const newestOf = new Map(newest.results.map((it) => [it.companyId, it.data]));
  const count = cursors.reduce((sum, it) => sum + newCount(newestOf.get(it.company), it), 0);
  const { fetchNextPage, hasNextPage, isFetching, isError, data } = read;
  const more = useCallback(() => {
    if (data && hasNextPage && !isFetching && !isError) void fetchNextPage({ cancelRefetch: false });
  }, [fetchNextPage, hasNextPage, isFetching, isError, data]);
  const empty = data?.pages.every((it) => it.contacts.length === 0);
  // The first pages of a team's supervisor may hold only other teams' contacts.
  useEffect(() => {
    if (empty) more();
  }, [empty, more]);
  const lacking = clients
    .filter((it) => failed.some((one) => one.company === it.companyId))
    .map((it) => it.companyName);
  const change = (next: Partial<typeof search>) =>
    void navigate({ search: (old) => ({ ...old, ...next }), replace: true });
  return (
    <main id="main" className="page contact-list">
      <div className="heading">
        <h1>{total > 0 ? t('calls.total', { count: total, calls: number(total) }) : t('nav.contacts')}</h1>
        <div className="acts">
          {(isError || failed.length > 0) && (
            <button type="button" onClick={() => void read.refetch()}>
              {t('failed.again')}
            </button>
          )}
          {count > 0 && (
            <button type="button" onClick={() => void read.refetch()}>
              {t('calls.new', { count })}
            </button>
          )}
          {mayExport && company && total > 0 && (
            <Suspense>
              <ExportList company={company} what="contacts" filter={filter} fromMs={fromMs} toMs={toMs} />
            </Suspense>
          )}
        </div>
      </div>
      <CallFilters company={company} search={search} change={change} />
      <Late of={read} />
      {failed[0] && (
        <p className="late" role="status">
          <Text id="contacts.noClients" values={{ clients: list(lacking), why: <Why of={failed[0].error} /> }} />
        </p>
      )}
      {empty && !hasNextPage && !failed[0] ? (
        <NoCalls search={search} change={change} />
      ) : (
        <ContactTable pages={data?.pages ?? []} onEnd={more} />
      )}
    </main>
  );
}

/** How many calls match that are not in the list yet. */
function newCount(
  newest: { contacts: { arrivedAtMs: string }[]; totalCount: string } | undefined,
  listed: { newestAtMs: number; total: number },
): number {
  if (!newest) return 0;
  const count = newest.contacts.filter((it) => Number(it.arrivedAtMs) > listed.newestAtMs).length;
  return count < newest.contacts.length ? count : Math.max(count, Number(newest.totalCount) - listed.total);
}
