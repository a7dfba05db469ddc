import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import type { ListSupply, Supply } from '../../../api/campaigns/steering';
import { useMay } from '../../../app/session';
import { useFormats, useText } from '../../../i18n/text';
import { DataTable, type Column } from '../../../parts/DataTable';
import { Failed } from '../../../parts/Why';
import { useCampaignWords } from '../words';
import { localTime } from './localTime';
import { selectionText } from './selection';
import { useListSettings } from './useListSettings';

const PRIORITIES = [1, 2, 3, 4, 5, 6, 7, 8, 9];

const about = (t: ReturnType<typeof useText>, action: string, list: ListSupply) => ({
  'aria-label': `${action}: ${list.title || t('campaign.lists.untitled')}`,
});

/** The lists in the order in which they are dialled, with their controls. */
export function SupplyTable({ of, running, selected }: { of: Supply; running: boolean; selected?: string }): ReactNode {
  const t = useText();
  const { number } = useFormats();
  const controls = useMay('dial');
  const setting = useListSettings();
  const heading = (id: string) => ({ id, title: t('campaign.supply.column', { id }) });
  const priority = (it: ListSupply) => (
    <select
      {...about(t, heading('priority').title, it)}
      value={(setting.isPending && setting.variables.listId === it.listId && setting.variables.priority) || it.priority}
      onChange={({ target }) => setting.mutate({ listId: it.listId, priority: Number(target.value) })}
    >
      {PRIORITIES.map((value) => (
        <option key={value}>{value}</option>
      ))}
    </select>
  );
  const acts = (it: ListSupply) => {
    const paused = it.pausedAtMs !== '0';
    const toggle = t(paused ? 'campaign.supply.resume' : 'campaign.supply.pause');
    return (
      <div className="acts">
        <button
          type="button"
          {...about(t, toggle, it)}
          onClick={() => setting.mutate({ listId: it.listId, paused: !paused })}
        >
          {toggle}
        </button>
        {(['filter', 'recycle'] as const).map((panel) => (
          <Link
            key={panel}
            to="."
            search={{ [panel]: it.listId }}
            resetScroll={false}
            {...about(t, t(`campaign.${panel}.title`), it)}
          >
            {t(`campaign.${panel}.title`)}
          </Link>
        ))}
      </div>
    );
  };
  const figure = (id: string, text: (it: ListSupply) => string): Column<ListSupply> => ({
    ...heading(id),
    figure: true,
    cell: (it) => <span data-label={heading(id).title}>{text(it)}</span>,
  });
  const columns: Column<ListSupply>[] = [
    { ...heading('priority'), cell: controls ? priority : (it) => it.priority },
    { ...heading('list'), cell: (it) => <ListTitle of={it} /> },
    { ...heading('state'), cell: (it) => <ListState of={it} running={running} nowMs={of.countedAtMs} /> },
    figure('leads', (it) => number(it.leadCount)),
    figure('due', (it) => (it.state === 'paused' ? '–' : number(it.dueCount))),
  ];
  if (controls) columns.push({ id: 'acts', title: t('campaign.actions'), cell: acts });
  return (
    <div className="supply">
      <Failed of={setting} />
      <DataTable
        label={t('campaign.lists.all')}
        columns={columns}
        rows={of.lists}
        id={(it) => it.listId}
        selected={selected}
      />
      <p className="said small quiet">{t('campaign.supply.order')}</p>
    </div>
  );
}

function ListTitle({ of }: { of: ListSupply }): ReactNode {
  const t = useText();
  const { locale } = useFormats();
  return (
    <div className="token">
      <b>{of.title || t('campaign.lists.untitled')}</b>
      <p className="small quiet">
        {selectionText(of.selection, t, locale)}
        {of.heldCount !== '0' && ` · ${t('campaign.supply.held', { count: Number(of.heldCount) })}`}
        {of.recycledCount !== '0' && ` · ${t('campaign.supply.recycled', { count: Number(of.recycledCount) })}`}
      </p>
    </div>
  );
}

function ListState({ of, running, nowMs }: { of: ListSupply; running: boolean; nowMs: string }): ReactNode {
  const t = useText();
  const word = useCampaignWords();
  const { locale, zone, shortPercent } = useFormats();
  const state = of.state === 'due' && running ? 'dialling' : of.state;
  return (
    <>
      <span className={`outcome supply-${state}`}>
        {word('listState', state)}
        {state === 'sorting' && ` ${shortPercent(of.sortedPercent / 100)}`}
      </span>
      {state === 'paused' && (
        <p className="small quiet">
          {t('campaign.supply.since', { time: localTime(of.pausedAtMs, nowMs, zone, locale) })}
        </p>
      )}
    </>
  );
}
