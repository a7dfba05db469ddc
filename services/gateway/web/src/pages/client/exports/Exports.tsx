import '../reports/reports.css';

import { useQuery } from '@tanstack/react-query';
import { useNavigate, useParams, useSearch } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { exportsQuery, schedulesQuery } from '../../../api/reports/exports';
import { absent } from '../../../api/problem';
import { Missing } from '../../../app/routes/Missing';
import { useMay } from '../../../app/session';
import { useTitle } from '../../../app/title';
import { useText } from '../../../i18n/text';
import { ExportFiles } from './ExportFiles';
import { NewExport } from './NewExport';
import { Schedules } from './Schedules';

/** Files of calls, figures and terms: made now, and sent again and again. */
export function Exports(): ReactNode {
  const t = useText();
  const { company } = useParams({ from: '/$company/exports' });
  const search = useSearch({ from: '/$company/exports' });
  const navigate = useNavigate({ from: '/$company/exports' });
  useTitle(t('exports.title'));
  const may = useMay('export');
  const files = useQuery(exportsQuery(company));
  const schedules = useQuery(schedulesQuery(company));
  if (absent(files.error) && absent(schedules.error)) return <Missing />;
  return (
    <main id="main" className="page">
      <h1>{t('exports.title')}</h1>
      {!absent(files.error) && (
        <>
          {may && (
            <NewExport
              company={company}
              search={search}
              change={(next) => void navigate({ search: (old) => ({ ...old, ...next }), replace: true })}
            />
          )}
          <ExportFiles company={company} read={files} />
        </>
      )}
      {!absent(schedules.error) && <Schedules company={company} read={schedules} />}
    </main>
  );
}
