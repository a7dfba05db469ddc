import { useQuery } from '@tanstack/react-query';
import { Link, useParams } from '@tanstack/react-router';
import { useMemo, type ReactNode } from 'react';

import { useNames } from '../../../api/names';
import { callbacksQuery, type Callback } from '../../../api/queries';
import { useTitle } from '../../../app/title';
import { maskedPhone } from '../../../format/names';
import { useFormats, useText } from '../../../i18n/text';
import type { Column } from '../../../parts/DataTable';
import { Late } from '../../../parts/Late';
import { Rows } from '../../../parts/Rows';

/** The callbacks that callers were promised and have not had. */
export function Callbacks(): ReactNode {
  const t = useText();
  const { company } = useParams({ from: '/$company/callbacks' });
  const read = useQuery(callbacksQuery(company));
  useTitle(t('nav.callbacks'));
  const { moment } = useFormats();
  const queueName = useNames(company);
  const columns = useMemo(
    (): Column<Callback>[] => [
      {
        id: 'due',
        title: t('column.due'),
        cell: (it) => (
          <Link to="/$company/calls/$contact" params={{ company, contact: idOf(it) }} data-row="">
            {moment(it.dueAtMs)}
          </Link>
        ),
      },
      { id: 'caller', title: t('column.caller'), cell: (it) => maskedPhone(it.contact?.caller ?? '') },
      { id: 'queue', title: t('column.queue'), cell: (it) => queueName(it.contact?.queueId ?? ''), wide: true },
      { id: 'attempts', title: t('column.attempts'), cell: (it) => it.attemptCount, figure: true },
    ],
    [t, moment, company, queueName],
  );
  return (
    <main id="main" className="page">
      <Rows
        heading="h1"
        title={t('live.callbacks')}
        none={read.data ? t('live.noCallbacks') : ''}
        columns={columns}
        rows={read.data?.callbacks ?? []}
        id={idOf}
      />
      <Late of={read} />
    </main>
  );
}

const idOf = (it: Callback) => it.contact?.contactId ?? '';
