import { useInfiniteQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { useNames } from '../../../api/names';
import { botCallsQuery } from '../../../api/quality/bots';
import { duration } from '../../../format/duration';
import { ServerText, useFormats, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { Rows } from '../../../parts/Rows';
import { reveal } from '../../../report/threads/reveal';

interface Props {
  company: string;
  month: string;
  /** Empty for all. */
  result: string;
  /** Empty for all. */
  flowId: string;
}

/** The calls behind a figure of the voice bots, newest first. */
export function BotCalls({ company, ...query }: Props): ReactNode {
  const t = useText();
  const [name, { dayTime }] = [useNames(company), useFormats()];
  const read = useInfiniteQuery(botCallsQuery(company, query));
  const resultText = (result: string) => result && t('bots.result', { result });
  return (
    <>
      {read.data && (
        <section ref={reveal}>
          {' '}
          <Rows
            title={[t('bots.callsTitle'), name(query.flowId), resultText(query.result)].filter(Boolean).join(' · ')}
            none={t('scoring.noContacts')}
            rows={read.data.pages.flatMap((it) => it.calls)}
            id={(it) => it.contactId}
            columns={[
              {
                id: 'contact',
                title: t('column.ended'),
                cell: (it) => (
                  <Link to="/$company/calls/$contact" params={{ company, contact: it.contactId }} data-row="">
                    {dayTime(it.endedAtMs)}
                  </Link>
                ),
              },
              { id: 'flow', title: t('setup.kind.flow'), cell: (it) => name(it.flowId), wide: true },
              {
                id: 'result',
                title: t('column.outcome'),
                cell: ({ result, failure }) => (
                  <>
                    {resultText(result)}
                    {failure && ': '}
                    {failure && <ServerText of={failure} className="token" />}
                  </>
                ),
              },
              { id: 'time', title: t('bots.time'), cell: (it) => duration(Number(it.botMs)), figure: true },
            ]}
          />
        </section>
      )}
      <Late of={read} />
      {read.hasNextPage && (
        <button type="button" onClick={() => void read.fetchNextPage()}>
          {t('scoring.more')}
        </button>
      )}
    </>
  );
}
