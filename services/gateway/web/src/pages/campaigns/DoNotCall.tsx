import { useInfiniteQuery, useQueryClient } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';

import { liftSuppression, suppress, suppressionsPage, type Suppressed } from '../../api/campaigns/campaigns';
import { useMay } from '../../app/session';
import { phone } from '../../format/names';
import { useFormats, useText } from '../../i18n/text';
import { Action } from '../../parts/Action';
import { DataTable, type Column } from '../../parts/DataTable';
import { Late } from '../../parts/Late';
import { useCampaignWords, wordOf } from './words';

/** The numbers that no campaign of a client calls. */
export function DoNotCall({ company }: { company: string }): ReactNode {
  const t = useText();
  const word = useCampaignWords();
  const { date } = useFormats();
  const writes = useMay('changeLeads');
  const queries = useQueryClient();
  const queryKey = ['lead', company, 'do-not-call'];
  const read = useInfiniteQuery({
    queryKey,
    queryFn: ({ pageParam }) => suppressionsPage(company, pageParam),
    initialPageParam: '',
    getNextPageParam: (page) => page.nextPageToken || undefined,
  });
  const refresh = () => queries.invalidateQueries({ queryKey: ['lead', company] });
  const [doubtful, setDoubtful] = useState('');
  const add = async (fields: FormData) => {
    const typed = String(fields.get('numbers')).split(/[\n,;]/);
    const numbers = typed.map((it) => it.trim()).filter(Boolean);
    const { doubtfulNumbers } = await suppress(company, numbers);
    setDoubtful(doubtfulNumbers.join(', '));
    await refresh();
  };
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
      cell: ({ number }) =>
        number && (
          <Action
            title={t('campaign.doNotCall.lift')}
            about={phone(number)}
            effect={t('campaign.doNotCall.liftEffect')}
            signed={false}
            act={() => liftSuppression(company, number).then(refresh)}
          />
        ),
    });
  }
  return (
    <section>
      <div className="heading">
        <h2>{t('campaign.doNotCall.title')}</h2>
        {writes && (
          <Action
            title={t('campaign.doNotCall.add')}
            effect={t('campaign.doNotCall.effect')}
            signed={false}
            act={(_, fields) => add(fields)}
          >
            <label>
              {t('campaign.doNotCall.numbers')}
              <textarea name="numbers" rows={8} required />
            </label>
          </Action>
        )}
      </div>
      {doubtful && (
        <p role="alert" className="missed">
          {t('campaign.doNotCall.doubtful', { numbers: doubtful })}
        </p>
      )}
      <Late of={read} />
      {read.data && rows.length === 0 && <p className="quiet">{t('campaign.doNotCall.none')}</p>}
      {rows.length > 0 && (
        <DataTable label={t('campaign.doNotCall.title')} columns={columns} rows={rows} id={(it) => String(it.nth)} />
      )}
      {read.hasNextPage && (
        <button type="button" className="foot" onClick={() => void read.fetchNextPage()}>
          {t('campaign.more')}
        </button>
      )}
    </section>
  );
}
