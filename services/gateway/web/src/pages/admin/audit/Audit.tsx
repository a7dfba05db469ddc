import '../../client/reports/reports.css';

import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { useNavigate, useSearch } from '@tanstack/react-router';
import { useCallback, useMemo, type ReactNode } from 'react';

import { auditQuery, auditStateQuery } from '../../../api/admin/audit';
import { absent } from '../../../api/problem';
import { Missing } from '../../../app/routes/Missing';
import { useTitle } from '../../../app/title';
import { useFormats, useText } from '../../../i18n/text';
import { DataTable } from '../../../parts/DataTable';
import { Late } from '../../../parts/Late';
import { boundsOf } from '../../../report/contacts/calls';
import { AuditFilters } from './AuditFilters';
import { useAuditColumns } from './auditColumns';

/** Who saw, heard or changed what, the newest first. */
export function Audit(): ReactNode {
  const t = useText();
  const { zone } = useFormats();
  const search = useSearch({ from: '/administrator/setup/audit' });
  const navigate = useNavigate({ from: '/setup/audit' });
  useTitle(t('nav.audit'));
  const filter = useMemo(() => {
    const { fromMs, toMs } = boundsOf(search, zone);
    const { action, actor, client, subject } = search;
    const all = { action, actor, companyId: client, subject, fromMs: text(fromMs), toMs: text(toMs) };
    return Object.fromEntries(Object.entries(all).filter(([, value]) => value));
  }, [search, zone]);
  const read = useInfiniteQuery(auditQuery(filter));
  const columns = useAuditColumns();
  const rows = useMemo(() => read.data?.pages.flatMap((page) => page.entries) ?? [], [read.data]);
  const { fetchNextPage, hasNextPage, isFetching } = read;
  const more = useCallback(() => {
    if (hasNextPage && !isFetching) void fetchNextPage();
  }, [fetchNextPage, hasNextPage, isFetching]);
  if (absent(read.error)) return <Missing />;
  return (
    <main id="main" className="page">
      <div className="heading">
        <h1>{t('nav.audit')}</h1>
        <button type="button" disabled={isFetching} onClick={() => void read.refetch()}>
          {t('audit.again')}
        </button>
      </div>
      <Whole />
      <AuditFilters
        search={search}
        change={(next) => void navigate({ search: (old) => ({ ...old, ...next }), replace: true })}
      />
      <Late of={read} />
      {rows.length > 0 && (
        <DataTable label={t('nav.audit')} columns={columns} rows={rows} id={(it) => it.number} onEnd={more} />
      )}
      {read.data && rows.length === 0 && !hasNextPage && <p className="lead quiet">{t('audit.none')}</p>}
      {/* A page of a search may be empty while older ones are not. */}
      {hasNextPage && (
        <p className="foot">
          <button type="button" disabled={isFetching} onClick={more}>
            {t(isFetching ? 'audit.searching' : 'audit.older')}
          </button>
        </p>
      )}
    </main>
  );
}

const text = (ms: number | null) => (ms === null ? undefined : String(ms));

/** Whether the log is as it was written. */
function Whole(): ReactNode {
  const t = useText();
  const { number } = useFormats();
  const { data, error } = useQuery(auditStateQuery);
  if (error) return <p className="lead late">{t('audit.unchecked')}</p>;
  if (!data) return null;
  const broken = data.brokenNumber !== '0';
  return (
    <p className="lead">
      <span className={`outcome ${broken ? 'lost' : 'kept'}`}>
        {broken
          ? t('audit.broken', { number: number(data.brokenNumber) })
          : t('audit.whole', { count: Number(data.entryCount), entries: number(data.entryCount) })}
      </span>
    </p>
  );
}
