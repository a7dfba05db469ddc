import { useState, type ReactNode } from 'react';

import type { ListSupply, Recycling } from '../../../api/campaigns/steering';
import { useResultNames } from '../../../api/names';
import { passing } from '../../../api/problem';
import { useFormats, useText } from '../../../i18n/text';
import { Failed, Why } from '../../../parts/Why';
import { useCampaignPath } from '../CampaignFrame';
import { useCampaignWords } from '../words';
import { ListPanel, useClosePanel } from './ListPanel';
import type { ListCounts } from './parts';
import { useRecycling, useRecyclingPreview } from './useRecycling';

const USUAL: Recycling = {
  outcomes: ['unanswered', 'machine', 'busy'],
  wrapUpCodes: [],
  restDayCount: 7,
  attemptCount: 2,
};
const STEPS = { restDayCount: [0, 1, 2, 3, 7, 14, 30, 60, 90, 180, 365], attemptCount: [1, 2, 3, 4, 5, 10, 20] };

/** Gives a list's closed leads further attempts, and counts them before it acts. */
export function RecyclePanel({ list, rowCount }: { list: ListSupply; rowCount: number }): ReactNode {
  const t = useText();
  const close = useClosePanel();
  const [choice, setChoice] = useState(USUAL);
  const { read, latest, current, rowCount: counted } = useRecyclingPreview(list.listId, choice);
  const recycling = useRecycling(list.listId);
  const { run } = recycling;
  const count = current?.recycledCount ?? 0;
  // A usual outcome that no lead had was not on show, so the reader has not chosen it.
  const outcomes = choice.outcomes.filter((it) => current?.outcomes.some(([shown]) => shown === it));
  return (
    <ListPanel action={t('campaign.recycle.title')} list={list}>
      <p className="small quiet">{t('campaign.recycle.leads', { count: Number(list.leadCount) })}</p>
      <fieldset disabled={run.isPending}>
        {latest && <Results of={latest} choice={choice} change={setChoice} />}
        <div className="fields field-pair">
          {(['restDayCount', 'attemptCount'] as const).map((field) => (
            <label key={field}>
              <span className="small quiet">{t(`campaign.recycle.${field}`)}</span>
              <select
                value={choice[field]}
                onChange={({ target }) => setChoice({ ...choice, [field]: Number(target.value) })}
              >
                {STEPS[field].map((it) => (
                  <option key={it} value={it}>
                    {field === 'restDayCount' ? t('campaign.recycle.days', { count: it }) : it}
                  </option>
                ))}
              </select>
            </label>
          ))}
        </div>
      </fieldset>
      <section className="recycle-effect">
        <h3>{t('campaign.recycle.effect')}</h3>
        {current && <Effect of={current} choice={choice} />}
        {read.isFetching && (
          <label>
            {t('campaign.recycle.counting')}
            <progress max={rowCount} value={counted} />
          </label>
        )}
        {read.error && !read.isFetching && (
          <>
            <p role="alert" className="late">
              {t('campaign.recycle.uncounted')} <Why of={read.error} />
            </p>
            <button type="button" onClick={() => void read.refetch()}>
              {t('campaign.recycle.recount')}
            </button>
          </>
        )}
      </section>
      <RunReport of={recycling} rowCount={rowCount} waitingCount={Number(list.recycledCount)} />
      <div className="heading">
        <button
          type="button"
          className="main"
          disabled={count === 0 || run.isPending}
          onClick={() => run.mutate({ ...choice, outcomes })}
        >
          {t('campaign.recycle.act', { count })}
        </button>
        <button type="button" onClick={close}>
          {t(run.isIdle ? 'action.cancel' : 'panel.close')}
        </button>
      </div>
    </ListPanel>
  );
}

function Results({
  of,
  choice,
  change,
}: {
  of: ListCounts;
  choice: Recycling;
  change: (to: Recycling) => void;
}): ReactNode {
  const t = useText();
  const word = useCampaignWords();
  const { number } = useFormats();
  const meaning = useResultNames(useCampaignPath().company_id);
  const rows = (kind: 'outcomes' | 'wrapUpCodes', name: (result: string) => string) =>
    of[kind].map(([result, count]) => {
      const others = choice[kind].filter((it) => it !== result);
      return (
        <li key={result}>
          <label>
            <input
              type="checkbox"
              checked={choice[kind].includes(result)}
              onChange={({ target }) => change({ ...choice, [kind]: target.checked ? [...others, result] : others })}
            />
            <span className="token">{name(result)}</span>
          </label>
          <span>{number(count)}</span>
        </li>
      );
    });
  const barred = of.barred.map(([reason, count]) => `${word('loss', reason)}\u00a0(${number(count)})`).join(', ');
  return (
    <>
      <ul className="checks">
        {rows('outcomes', (it) => word('lastResult', it, word('outcome', it)))}
        {rows('wrapUpCodes', meaning)}
      </ul>
      {of.outcomes.length + of.wrapUpCodes.length === 0 && <p>{t('campaign.recycle.none')}</p>}
      <p className="said small quiet">
        {of.openCount > 0 && `${t('campaign.recycle.open', { count: of.openCount })} `}
        {barred && t('campaign.recycle.barred', { reasons: barred })}
      </p>
      {of.barred.some(([it]) => it === 'possible_success') && (
        <p className="said small quiet">{t('campaign.recycle.possibleSuccess')}</p>
      )}
    </>
  );
}

function Effect({ of, choice }: { of: ListCounts; choice: Recycling }): ReactNode {
  const t = useText();
  const word = useCampaignWords();
  const { number } = useFormats();
  return (
    <>
      <ul className="checks">
        <li>
          <span>{t('campaign.recycle.chosen')}</span>
          <span>{number(of.skipped.reduce((sum, [, count]) => sum + count, of.recycledCount))}</span>
        </li>
        {of.skipped.map(([reason, count]) => (
          <li key={reason}>
            <span>
              {t('campaign.recycle.skipped', { reason, days: choice.restDayCount, loss: word('loss', reason) })}
            </span>
            <span>−{number(count)}</span>
          </li>
        ))}
        <li>
          <b>{t('campaign.recycle.total')}</b>
          <b>{number(of.recycledCount)}</b>
        </li>
      </ul>
      {of.recycledCount > 0 && (
        <p className="small quiet">{t('campaign.recycle.most', { count: of.recycledCount * choice.attemptCount })}</p>
      )}
    </>
  );
}

/** How far recycling or its undo has come, and the offer to undo. `waitingCount` recycled leads are not dialled yet. */
function RunReport(props: { of: ReturnType<typeof useRecycling>; rowCount: number; waitingCount: number }): ReactNode {
  const { of, rowCount, waitingCount } = props;
  const { run, done, undoesLatest } = of;
  const t = useText();
  const values = { undo: run.variables === 'undo', count: done.leadCount, done: done.rowCount, rows: rowCount };
  // A part without an answer may have been carried out.
  const broken = run.isError && (done.rowCount > 0 || passing(run.error));
  return (
    <div className="recycle-report">
      <div role="status" className={run.isSuccess || broken ? 'campaign-notice' : ''}>
        {run.isPending && (
          <label>
            {t('campaign.recycle.working')}
            <progress max={rowCount} value={done.rowCount} />
          </label>
        )}
        {run.isSuccess && t('campaign.recycle.done', values)}
        {broken && t('campaign.recycle.broken', values)}
      </div>
      <Failed of={run} />
      <p className="small quiet">
        {run.isIdle && t('campaign.recycle.unchanged')} {t('campaign.recycle.undoHelp')}
      </p>
      {(undoesLatest || waitingCount > 0) && (
        // A double click would undo the latest recycling, and then all earlier ones.
        <button type="button" disabled={run.isPending} onClick={({ detail }) => detail > 1 || run.mutate('undo')}>
          {t(undoesLatest ? 'campaign.recycle.undo' : 'campaign.recycle.undoAll', { count: waitingCount })}
        </button>
      )}
    </div>
  );
}
