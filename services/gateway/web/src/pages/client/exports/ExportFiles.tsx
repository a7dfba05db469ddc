import { useMutation, type UseQueryResult } from '@tanstack/react-query';
import { useMemo, type ReactNode } from 'react';

import type { Export } from '../../../api/reports/exports';
import { saveExport } from '../../../api/files';
import { ServerText, Text, useFormats, useText } from '../../../i18n/text';
import type { Column } from '../../../parts/DataTable';
import { Late } from '../../../parts/Late';
import { Rows } from '../../../parts/Rows';
import { Why } from '../../../parts/Why';
import { wordOf } from '../../../report/exportText';

/** The files that were asked for, the newest first. */
export function ExportFiles(props: { company: string; read: UseQueryResult<{ exports: Export[] }> }): ReactNode {
  const { company, read } = props;
  const t = useText();
  const { moment, number } = useFormats();
  const columns = useMemo(
    (): Column<Export>[] => [
      { id: 'file', title: t('exports.file'), cell: (it) => <File company={company} of={it} /> },
      {
        id: 'what',
        title: t('exports.what'),
        cell: (it) => (it.filtered ? t('exports.filtered', { what: wordOf(t, it.what) }) : wordOf(t, it.what)),
        wide: true,
      },
      { id: 'period', title: t('reports.period'), cell: (it) => it.period.replace('..', ' – ') },
      { id: 'rows', title: t('exports.rows'), cell: (it) => number(it.rowCount), figure: true, wide: true },
      { id: 'made', title: t('exports.made'), cell: (it) => moment(it.createdAtMs), figure: true, wide: true },
    ],
    [t, company, moment, number],
  );
  return (
    <>
      <Rows
        title={t('exports.files')}
        none={read.data ? t('exports.none') : ''}
        columns={columns}
        rows={read.data?.exports ?? []}
        id={(it) => it.exportId}
      />
      <Late of={read} />
    </>
  );
}

function File({ company, of }: { company: string; of: Export }): ReactNode {
  const t = useText();
  const why = <ServerText of={of.error} />;
  const saving = useMutation({ mutationFn: () => saveExport(company, of) });
  if (of.state === 'failed')
    return (
      <span className="missed">
        <Text id="exports.failed" values={{ why }} />
      </span>
    );
  if (of.state !== 'ready')
    return <span className="quiet">{t('exports.making', { done: of.writtenDayCount, all: of.dayCount })}</span>;
  return (
    <>
      <button type="button" className="link" disabled={saving.isPending} onClick={() => saving.mutate()}>
        {of.fileName}
      </button>{' '}
      <span role="alert" className="missed">
        <Why of={saving.error} />
      </span>
    </>
  );
}
