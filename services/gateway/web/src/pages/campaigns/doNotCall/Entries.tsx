import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { useEffect, useState, type FormEvent, type ReactNode } from 'react';

import {
  findOperatorEntry,
  liftSuppression,
  suppressionsPage,
  type Suppressed,
} from '../../../api/campaigns/doNotCall';
import { useMay } from '../../../app/session';
import { phone } from '../../../format/names';
import { useFormats, useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { DataTable, type Column } from '../../../parts/DataTable';
import { Late } from '../../../parts/Late';
import { Failed } from '../../../parts/Why';
import { useCampaignWords, wordOf } from '../words';
import { useRefresh, type Scope } from './scopes';

interface Props {
  scope: Scope;
  /** The size of the list. A file changes it in the background, and the entries are then read again. */
  count: number | undefined;
}

/** The numbers of a client's or a campaign's list. */
export function Entries({ scope, count }: Props): ReactNode {
  const t = useText();
  const word = useCampaignWords();
  const { date } = useFormats();
  const writes = useMay('changeLeads');
  const read = useInfiniteQuery({
    queryKey: ['lead', scope.company, 'do-not-call', scope.id],
    queryFn: ({ pageParam }) => suppressionsPage(scope, pageParam),
    initialPageParam: '',
    getNextPageParam: (page) => page.nextPageToken || undefined,
  });
  const { refetch } = read;
  useEffect(() => {
    if (count !== undefined) void refetch();
  }, [count, refetch]);
  const rows = read.data?.pages.flatMap((it) => it.suppressions).map((it, nth) => Object.assign({ nth }, it)) ?? [];
  const columns: Column<Suppressed & { nth: number }>[] = [
    { id: 'number', title: t('desk.number'), cell: (it) => phone(it.number) || t('campaign.doNotCall.erased') },
    {
      id: 'source',
      title: t('campaign.doNotCall.source'),
      wide: true,
      cell: (it) => word('source', wordOf(it.source)),
    },
    {
      id: 'since',
      title: t('campaign.doNotCall.since'),
      cell: (it) => date(it.suppressedAtMs),
      by: (it) => Number(it.suppressedAtMs),
    },
  ];
  if (writes) {
    columns.push({
      id: 'lift',
      title: t('campaign.actions'),
      cell: ({ number }) => number && <Lift scope={scope} number={number} />,
    });
  }
  return (
    <>
      {' '}
      <Late of={read} />
      {read.data && rows.length === 0 && <p className="said quiet">{t('campaign.doNotCall.none')}</p>}
      {rows.length > 0 && (
        <DataTable label={t('campaign.doNotCall.title')} columns={columns} rows={rows} id={(it) => String(it.nth)} />
      )}
      {read.hasNextPage && (
        <button type="button" className="foot" onClick={() => void read.fetchNextPage()}>
          {t('campaign.more')}
        </button>
      )}
    </>
  );
}

/** Looks up a number in the operator's list, which cannot be listed. */
export function OperatorEntry({ scope, count }: Props): ReactNode {
  const t = useText();
  const { date } = useFormats();
  const writes = useMay('changeLeads');
  const [number, setNumber] = useState('');
  const read = useQuery({
    queryKey: ['lead', '', 'do-not-call', number, count],
    queryFn: () => findOperatorEntry(number),
    enabled: number !== '',
    gcTime: 0,
  });
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    const typed = String(new FormData(event.currentTarget).get('number')).trim();
    if (typed === number) void read.refetch();
    else setNumber(typed);
  };
  const since = Number(read.data?.suppressedAtMs ?? 0);
  const label = t('campaign.doNotCall.address');
  return (
    <>
      <form onSubmit={submit}>
        <p className="small quiet">{t('campaign.doNotCall.unlisted')}</p>
        <div className="find-number">
          <input name="number" type="search" required autoComplete="off" aria-label={label} placeholder={label} />
          <button type="submit">{t('campaign.doNotCall.lookUp')}</button>
        </div>
      </form>
      <Failed of={read} />
      <div className="acts">
        <p role="status" className="token">
          {read.data && t('campaign.doNotCall.found', { number: phone(number), listed: since > 0, date: date(since) })}
        </p>
        {writes && since > 0 && <Lift scope={scope} number={number} />}
      </div>
    </>
  );
}

function Lift({ scope, number }: { scope: Scope; number: string }): ReactNode {
  const t = useText();
  const refresh = useRefresh();
  return (
    <Action
      title={t('campaign.doNotCall.lift')}
      about={phone(number)}
      effect={t('campaign.doNotCall.liftEffect')}
      signed={false}
      act={() => liftSuppression(scope, number).then(refresh)}
    />
  );
}
