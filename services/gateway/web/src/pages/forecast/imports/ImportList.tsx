import { useQuery } from '@tanstack/react-query';
import { useMemo, type ReactNode } from 'react';

import { useNames } from '../../../api/names';
import {
  intervalImportsQuery,
  withdrawIntervalImport,
  type IntervalImport,
} from '../../../api/reports/intervalImports';
import { useMay } from '../../../app/session';
import { useFormats, useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import type { Column } from '../../../parts/DataTable';
import { Late } from '../../../parts/Late';
import { Rows } from '../../../parts/Rows';
import { useRefresh } from '../useRefresh';

type Row = IntervalImport & { importedAtMs: string; authorName: string };

/** A client's imports that are in force. */
export function ImportList({ company }: { company: string }): ReactNode {
  const t = useText();
  const name = useNames(company);
  const { calendarDay, dayTime, list, number } = useFormats();
  const refresh = useRefresh();
  const allowed = useMay('adjust');
  const read = useQuery(intervalImportsQuery(company));
  const rows = useMemo(
    () =>
      read.data?.imports.flatMap(({ intervalImport, ...rest }) =>
        intervalImport ? { ...intervalImport, ...rest } : [],
      ),
    [read.data],
  );
  const columns = useMemo((): Column<Row>[] => {
    const withdrawal = (it: Row) => (
      <Action
        title={t('forecast.withdraw')}
        about={it.fileName}
        effect={t('intervalImport.withdrawEffect')}
        reasoned={false}
        act={({ author }) => withdrawIntervalImport(it, author).then(refresh)}
      />
    );
    return [
      {
        id: 'file',
        title: t('intervalImport.file'),
        cell: (it) => <span className="token">{it.fileName || '–'}</span>,
      },
      { id: 'kind', title: t('intervalImport.kind'), cell: ({ kind }) => t('intervalImport.kind.value', { kind }) },
      {
        id: 'days',
        title: t('intervalImport.days'),
        cell: (it) => `${calendarDay(it.firstDate)} – ${calendarDay(it.lastDate)}`,
        wide: true,
      },
      { id: 'queues', title: t('forecast.queues'), cell: (it) => list(it.queueIds.map(name)), wide: true },
      {
        id: 'contacts',
        title: t('intervalImport.contacts'),
        cell: (it) => number(it.contactCount),
        figure: true,
        wide: true,
      },
      {
        id: 'author',
        title: t('forecast.by'),
        cell: (it) => `${it.authorName || it.author}, ${dayTime(it.importedAtMs)}`,
        wide: true,
      },
      ...(allowed ? [{ id: 'withdraw', title: t('forecast.act'), cell: withdrawal }] : []),
    ];
  }, [t, name, calendarDay, dayTime, list, number, refresh, allowed]);
  return (
    <>
      {rows && (
        <Rows
          title={t('intervalImport.imports')}
          none={t('intervalImport.noImports')}
          columns={columns}
          rows={rows}
          id={(it) => it.importId}
        />
      )}
      <Late of={read} />
    </>
  );
}
