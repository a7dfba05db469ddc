import { useState, type FormEvent, type ReactNode } from 'react';

import type { ListSupply } from '../../../api/campaigns/steering';
import { useText } from '../../../i18n/text';
import { Failed } from '../../../parts/Why';
import { ListPanel, useClosePanel } from './ListPanel';
import { conditionOf, draftOf, isBound, isEquality, type ConditionDraft } from './selection';
import { useListSettings } from './useListSettings';

const COMPARISONS = ['IS', 'IS_NOT', 'STARTS_WITH', 'AT_LEAST', 'AT_MOST'].map((it) => `COMPARISON_${it}`);

const options = (columns: string[]) =>
  columns.map((it) => (
    <option key={it} value={it}>
      {it}
    </option>
  ));

/** Edits which leads of a list are dialled, and their order by one of `columns`. */
export function FilterPanel({ list, columns }: { list: ListSupply; columns: string[] }): ReactNode {
  const t = useText();
  const close = useClosePanel();
  const setting = useListSettings();
  const [drafts, setDrafts] = useState(() => list.selection?.conditions.map(draftOf) ?? []);
  const [orderColumn, setOrderColumn] = useState(list.selection?.orderColumn ?? '');
  const [descending, setDescending] = useState(list.selection?.descending ?? false);
  const [column] = list.filterColumns;
  const add = () => {
    const key = (drafts.at(-1)?.key ?? 0) + 1;
    setDrafts([...drafts, draftOf({ column: column ?? '', comparison: 'COMPARISON_IS', values: [] }, key)]);
  };
  const submit = (event: FormEvent) => {
    event.preventDefault();
    const selection = { conditions: drafts.map(conditionOf), orderColumn, descending };
    if (!setting.isPending) setting.mutate({ listId: list.listId, selection }, { onSuccess: close });
  };
  return (
    <ListPanel action={t('campaign.filter.title')} list={list}>
      <p className="small quiet">{t('campaign.filter.help')}</p>
      <form className="fields" onSubmit={submit}>
        {drafts.map((it, nth) => (
          <fieldset key={it.key} className="lead-condition">
            <legend>{t('campaign.filter.condition', { nth: nth + 1 })}</legend>
            <ConditionFields
              of={it}
              columns={list.filterColumns}
              change={(part) => setDrafts(drafts.with(nth, { ...it, ...part }))}
            />
            <button type="button" className="link" onClick={() => setDrafts(drafts.toSpliced(nth, 1))}>
              {t('campaign.filter.remove')}
            </button>
          </fieldset>
        ))}
        <button type="button" disabled={!column} onClick={add}>
          {t('campaign.filter.add')}
        </button>
        <label>
          {t('campaign.filter.order')}
          <select value={orderColumn} onChange={({ target }) => setOrderColumn(target.value)}>
            <option value="">{t('campaign.filter.rows')}</option>
            {options(columns)}
          </select>
        </label>
        <label className="choice">
          <input type="checkbox" checked={descending} onChange={({ target }) => setDescending(target.checked)} />
          {t('campaign.filter.descending')}
        </label>
        <Failed of={setting} />
        <div className="heading">
          <button type="submit" className="main">
            {t('campaign.filter.apply')}
          </button>
          <button type="button" onClick={close}>
            {t('action.cancel')}
          </button>
        </div>
      </form>
    </ListPanel>
  );
}

function ConditionFields(props: {
  of: ConditionDraft;
  columns: string[];
  change: (part: Partial<ConditionDraft>) => void;
}): ReactNode {
  const { of, columns, change } = props;
  const t = useText();
  return (
    <>
      <div className="field-pair">
        <select
          aria-label={t('campaign.filter.column')}
          value={of.column}
          onChange={({ target }) => change({ column: target.value })}
        >
          {options(columns)}
        </select>
        <select
          aria-label={t('campaign.filter.compare')}
          value={of.comparison}
          onChange={({ target }) => change({ comparison: target.value as ConditionDraft['comparison'] })}
        >
          {COMPARISONS.map((comparison) => (
            <option key={comparison} value={comparison}>
              {t('campaign.filter.comparison', { comparison })}
            </option>
          ))}
        </select>
      </div>
      <label>
        <span className="small quiet">{t(isBound(of) ? 'campaign.filter.bound' : 'campaign.filter.values')}</span>
        <textarea
          rows={isBound(of) && !of.text.includes('\n') ? 1 : 3}
          required={!(of.empty && isEquality(of))}
          value={of.text}
          onChange={({ target }) => change({ text: target.value })}
        />
      </label>
      {isEquality(of) && (
        <label className="choice">
          <input type="checkbox" checked={of.empty} onChange={({ target }) => change({ empty: target.checked })} />
          {t('campaign.filter.orEmpty')}
        </label>
      )}
    </>
  );
}
