import { useQuery } from '@tanstack/react-query';
import { useSearch } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { usageQuery } from '../../../api/knowledge/articles';
import { useNow } from '../../../app/now';
import { useMay, useSession } from '../../../app/session';
import { dateOf, dayOf } from '../../../format/time';
import { useFormats, useText } from '../../../i18n/text';
import { DateRange } from '../../../parts/DateRange';
import { Late } from '../../../parts/Late';
import { Rows } from '../../../parts/Rows';
import { ROUTE, To, useGo } from './parts';

const DAY_COUNT = 30;

/** The articles that agents used in a period, and the searches that found nothing. */
export function Usage({ company }: { company: string }): ReactNode {
  const t = useText();
  const { zone, number, dayTime } = useFormats();
  const [search, go, writes] = [useSearch({ from: ROUTE }), useGo(), useMay('writeKnowledge')];
  // The server counts by the operator's days.
  const today = dayOf(useNow(60_000), useSession().timeZone || zone);
  const to = dateOf(search.to) ?? today;
  const from = dateOf(search.from) ?? to.subtract({ days: DAY_COUNT - 1 });
  const read = useQuery(usageQuery(company, { firstDate: `${from}`, lastDate: `${to}` }));
  const figure = <K extends 'openedCount' | 'helpfulCount' | 'unhelpfulCount' | 'count'>(id: K, title: string) => ({
    id,
    title,
    figure: true,
    by: (it: Record<K, number>) => it[id],
    cell: (it: Record<K, number>) => number(it[id]),
  });
  return (
    <>
      <div className="controls">
        <DateRange
          {...{ from, to }}
          max={today}
          onChange={(first, last) => go({ view: 'usage', from: `${first}`, to: `${last}` })}
        />
      </div>
      <Late of={read} />
      {read.data && (
        <div className="columns-2">
          <Rows
            title={t('knowledge.used')}
            none={t('knowledge.noneUsed')}
            rows={read.data.articles}
            id={(it) => it.articleId}
            columns={[
              { id: 'title', title: t('knowledge.title'), cell: (it) => <To id={it.articleId}>{it.title}</To> },
              figure('openedCount', t('knowledge.opened')),
              figure('helpfulCount', t('knowledge.rate', { use: 'HELPFUL' })),
              figure('unhelpfulCount', t('knowledge.rate', { use: 'UNHELPFUL' })),
            ]}
          />
          <Rows
            title={t('knowledge.failed')}
            none={t('knowledge.noneFailed')}
            rows={read.data.failedSearches}
            id={(it) => it.query}
            columns={[
              {
                id: 'query',
                title: t('knowledge.query'),
                cell: ({ query }) => (
                  <div className="heading token">
                    {query}
                    {writes && (
                      <To view="edit" state={{ articleTitle: query }}>
                        {t('knowledge.write')}
                      </To>
                    )}
                  </div>
                ),
              },
              figure('count', t('knowledge.searches')),
              { id: 'at', title: t('knowledge.last'), wide: true, figure: true, cell: (it) => dayTime(it.lastAtMs) },
            ]}
          />
        </div>
      )}
    </>
  );
}
