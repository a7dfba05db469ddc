import { useInfiniteQuery, useQueryClient } from '@tanstack/react-query';
import { Link, useSearch } from '@tanstack/react-router';
import { useState, type ReactNode } from 'react';

import { withdrawList } from '../../api/campaigns/campaigns';
import { rowsPage, saveResults, type CampaignPath, type LeadList } from '../../api/campaigns/lists';
import { useMay } from '../../app/session';
import { ServerText, useFormats, useText } from '../../i18n/text';
import { Action } from '../../parts/Action';
import type { Column } from '../../parts/DataTable';
import { Late } from '../../parts/Late';
import { Rows } from '../../parts/Rows';
import { useCampaignPath } from './CampaignFrame';
import { Download, FormatChoice } from './Download';
import { Remarks } from './Remarks';
import { RowTable } from './RowTable';
import { useCampaignWords } from './words';

const FATES = ['taken', 'merged', 'refused'] as const;

/** A campaign's lists: what became of their rows, and their results. */
export function Imports({ lists }: { lists: LeadList[] }): ReactNode {
  const t = useText();
  const word = useCampaignWords();
  const { number, dayTime } = useFormats();
  const path = useCampaignPath();
  const { list, fate } = useSearch({ from: '/$company/campaigns/$campaign/lists' });
  const [reads, writes] = [useMay('leads'), useMay('changeLeads')];
  const [format, setFormat] = useState('xlsx');
  const queries = useQueryClient();
  const withdraw = (it: LeadList) =>
    withdrawList(path, it.listId).then(() => queries.invalidateQueries({ queryKey: ['campaign', path] }));
  const state = (it: LeadList) => {
    const done = FATES.reduce((sum, of) => sum + Number(it[`${of}Count`]), 0);
    if (it.state === 'importing')
      return <progress aria-label={t('campaign.lists.importing')} max={it.rowCount} value={done} />;
    if (it.state === 'failed') return <ServerText of={it.error} className="missed" />;
    return it.state === 'imported' ? dayTime(it.importedAtMs) : t('campaign.lists.withdrawn');
  };
  const columns: Column<LeadList>[] = [
    {
      id: 'title',
      title: t('campaign.lists.list'),
      cell: (it) => <span className="token">{it.title || t('campaign.lists.untitled')}</span>,
    },
    { id: 'state', title: t('campaign.lists.imported'), cell: state },
    { id: 'rows', title: t('campaign.lists.rows'), figure: true, wide: true, cell: (it) => number(it.rowCount) },
    ...FATES.map((of) => ({
      id: of,
      title: word('fate', of),
      figure: true,
      cell: (it: LeadList) =>
        reads && it[`${of}Count`] !== '0' ? (
          <Link className="n" to="." search={{ list: it.listId, fate: of }} resetScroll={false}>
            {number(it[`${of}Count`])}
          </Link>
        ) : (
          number(it[`${of}Count`])
        ),
    })),
    {
      id: 'acts',
      title: t('campaign.actions'),
      cell: (it) => (
        <div className="acts">
          {reads && it.importedAtMs !== '0' && (
            <Download
              title={t('campaign.lists.results')}
              about={it.title}
              save={() => saveResults(path, it.listId, format)}
            />
          )}
          {writes && ['imported', 'failed'].includes(it.state) && (
            <Action
              title={t('campaign.lists.withdraw')}
              about={it.title}
              effect={t('campaign.lists.withdrawEffect')}
              signed={false}
              act={() => withdraw(it)}
            />
          )}
        </div>
      ),
    },
  ];
  const chosen = lists.find((it) => it.listId === list);
  return (
    <>
      <div className="list-imports">
        <Rows
          title={t('campaign.lists.imports')}
          none={t('campaign.lists.none')}
          columns={columns}
          rows={lists}
          id={(it) => it.listId}
        />
      </div>
      {writes && <p className="said small quiet">{t('campaign.upload.limits')}</p>}
      {reads && lists.length > 0 && (
        <div className="controls">
          <FormatChoice value={format} pick={setFormat} />
        </div>
      )}
      {chosen && fate && <RowsOfList path={path} list={chosen} fate={fate} />}
    </>
  );
}

function RowsOfList({ path, list, fate }: { path: CampaignPath; list: LeadList; fate: string }): ReactNode {
  const t = useText();
  const title = `${list.title}: ${useCampaignWords()('fate', fate)}`;
  const read = useInfiniteQuery({
    queryKey: ['campaign', path, 'rows', list.listId, fate],
    queryFn: ({ pageParam }) => rowsPage(path, list.listId, fate, pageParam),
    initialPageParam: '0',
    getNextPageParam: (page) => (page.more ? page.rows.at(-1)?.lineNumber : undefined),
  });
  return (
    <section>
      <h2 className="token">{title}</h2>
      <Late of={read} />
      <Remarks remarks={list.remarks.filter((it) => it.fate === fate)} />
      {read.data && <RowTable label={title} names={list.columns} rows={read.data.pages.flatMap((it) => it.rows)} />}
      {read.hasNextPage && (
        <button type="button" className="foot" onClick={() => void read.fetchNextPage()}>
          {t('campaign.more')}
        </button>
      )}
    </section>
  );
}
