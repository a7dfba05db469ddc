import { useQueries, useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { namesQuery } from '../../../api/names';
import { newestQuery, type Figures as Counted } from '../../../api/reports/reporting';
import { useFormats, useText } from '../../../i18n/text';
import { Figures } from '../../../parts/Figures';
import { Late } from '../../../parts/Late';
import { filterOf, type CallSearch } from '../../../report/contacts/calls';
import { CallsLink } from '../../../report/contacts/CallsLink';

const COUNTS = {
  handled: 'handledCount',
  transferred: 'transferredCount',
  consulted: 'consultedCount',
  requeued_abandoned: 'requeuedAbandonedCount',
  abandoned_short: 'abandonedShortCount',
  callback: 'callbackCount',
  callback_answered: 'callbackAnsweredCount',
  outbound: 'outboundCount',
  outbound_answered: 'outboundAnsweredCount',
} as const;

/** Each code takes one request. */
const CODE_COUNT_MAX = 24;

/** Transfers, callbacks and outbound calls of a period. `calls` finds the period's contacts. */
export function Counts({ company, of, calls }: { company: string; of: Counted; calls: CallSearch }): ReactNode {
  const t = useText();
  const { number } = useFormats();
  const figures = (Object.keys(COUNTS) as (keyof typeof COUNTS)[]).map((figure) => {
    const count = of[COUNTS[figure]];
    const link = (
      <CallsLink company={company} of={count === '0' ? null : { ...calls, figure }}>
        {number(count)}
      </CallsLink>
    );
    return { word: t(`figure.${figure}`), figure: link };
  });
  return (
    <section>
      <h2>{t('counts.title')}</h2>
      <Figures of={figures} />
    </section>
  );
}

/** The handled contacts by final result. Nothing for a company without wrap-up codes, or with too many to ask for. */
export function Results({ company, calls }: { company: string; calls: CallSearch }): ReactNode {
  const t = useText();
  const { number, zone } = useFormats();
  const names = useQuery(namesQuery(company));
  const all = names.data?.wrapUpCodes ?? [];
  const codes = all.length <= CODE_COUNT_MAX ? all : [];
  const search = (result: string): CallSearch => ({ ...calls, figure: 'handled', result });
  const reads = useQueries({ queries: codes.map((it) => newestQuery(company, 1, 0, filterOf(search(it.code), zone))) });
  const failed = [names, ...reads].find((it) => it.error);
  if (codes.length === 0 && !failed) return null;
  const figures = codes.map(({ code, meaning }, index) => {
    const count = reads[index]?.data?.totalCount;
    const link = (
      <CallsLink company={company} of={Number(count) > 0 ? search(code) : null}>
        {count ? number(count) : '–'}
      </CallsLink>
    );
    return { word: meaning || code, figure: link };
  });
  return (
    <section>
      <h2>{t('counts.results')}</h2>
      <Figures of={figures} />
      {failed && <Late of={failed} />}
    </section>
  );
}
