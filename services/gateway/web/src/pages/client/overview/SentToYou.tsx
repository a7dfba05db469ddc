import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { schedulesQuery } from '../../../api/reports/exports';
import { useFormats, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { wordOf } from '../../../report/exportText';

/** The scheduled reports, each with its next delivery. */
export default function SentToYou({ company }: { company: string }): ReactNode {
  const t = useText();
  const { dayTime } = useFormats();
  const read = useQuery(schedulesQuery(company));
  if (read.isPending) return null;
  return (
    <section>
      <h2>{t('sent.title')}</h2>
      <Late of={read} />
      {read.data?.schedules.length === 0 && <p className="quiet">{t('sent.none')}</p>}
      <ul className="lines">
        {read.data?.schedules.map((it) => (
          <li key={it.scheduleId}>
            <span>{t('sent.one', { what: wordOf(t, it.what), count: it.recipients.length })}</span>
            <span className="quiet">{dayTime(it.nextAtMs)}</span>
          </li>
        ))}
      </ul>
      <p>
        <Link to="/$company/exports" params={{ company }}>
          {t('exports.link')}
        </Link>
      </p>
    </section>
  );
}
