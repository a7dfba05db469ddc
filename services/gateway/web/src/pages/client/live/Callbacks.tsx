import type { UseQueryResult } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { useMemo, type ReactNode } from 'react';

import { useNames } from '../../../api/names';
import type { Callback } from '../../../api/queries';
import { maskedPhone } from '../../../format/names';
import { useFormats, useText } from '../../../i18n/text';
import type { Column } from '../../../parts/DataTable';
import { Late } from '../../../parts/Late';
import { Rows } from '../../../parts/Rows';

interface Props {
  company: string;
  read: UseQueryResult<{ callbacks: Callback[] }>;
}

/** The callbacks that callers were promised and have not had. */
export function Callbacks({ company, read }: Props): ReactNode {
  const t = useText();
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
    <>
      <Rows
        title={t('live.callbacks')}
        none={read.data ? t('live.noCallbacks') : ''}
        columns={columns}
        rows={read.data?.callbacks ?? []}
        id={idOf}
      />
      <Late of={read} />
    </>
  );
}

const idOf = (it: Callback) => it.contact?.contactId ?? '';
