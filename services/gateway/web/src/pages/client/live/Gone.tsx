import { useQuery } from '@tanstack/react-query';
import { useMemo, type ReactNode } from 'react';

import type { Contact } from '../../../api/queries';
import { newestQuery } from '../../../api/reports/reporting';
import { useNow } from '../../../app/now';
import { useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { Rows } from '../../../parts/Rows';
import { useContactColumns } from '../../../report/contacts/contactColumns';
import { servedSince } from '../../../report/contacts/outcome';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const GONE_COUNT_MAX = 200;
const SERVED_COUNT_MAX = 1000;
const OFTEN_MS = 5000;
const SELDOM_MS = 20_000;
const NONE: Contact[] = [];

/** The contacts abandoned within the last hour, and whether the same number was served since. */
export function Gone({ company }: { company: string }): ReactNode {
  const t = useText();
  const now = useNow(MINUTE_MS);
  // A contact abandoned an hour ago may have arrived an hour before that.
  const fromMs = String(Math.floor(now / MINUTE_MS) * MINUTE_MS - 2 * HOUR_MS);
  const gone = useQuery({
    ...newestQuery(company, GONE_COUNT_MAX, OFTEN_MS, { outcome: 'abandoned', fromMs }),
    placeholderData: (before) => before,
  });
  const rows = (gone.data?.contacts ?? NONE).filter((it) => Number(it.endedAtMs) >= now - HOUR_MS);
  const served = useQuery({
    ...newestQuery(company, SERVED_COUNT_MAX, SELDOM_MS, { outcome: 'answered', fromMs }),
    placeholderData: (before) => before,
    enabled: rows.length > 0,
  }).data;
  const columns = useContactColumns(company);
  const goneColumns = useMemo(() => {
    const since = (it: Contact) => {
      const found = served ? servedSince(it, served.contacts) : null;
      // A list that is cut off does not show that there was no later call.
      return found === null || (!found && served?.nextPageToken) ? '–' : t(found ? 'since.served' : 'since.not');
    };
    // Each of them gave up: the outcome says nothing new.
    const left = columns.filter(({ id }) => !['origin', 'agent', 'talked', 'outcome', 'result', 'notes'].includes(id));
    return [...left, { id: 'since', title: t('column.since'), cell: since }];
  }, [columns, served, t]);
  return (
    <>
      <Rows
        title={t('live.gone')}
        none={gone.data ? t('live.nobodyGone') : ''}
        columns={goneColumns}
        rows={rows}
        id={(it) => it.contactId}
      />
      <Late of={gone} />
    </>
  );
}
