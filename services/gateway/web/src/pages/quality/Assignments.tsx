import './quality.css';

import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { assignmentsQuery, drawSample } from '../../api/quality/evaluations';
import { useClientFilter } from '../../app/client';
import { Missing } from '../../app/routes/Missing';
import { useMay, useSession } from '../../app/session';
import { useTitle } from '../../app/title';
import { useText } from '../../i18n/text';
import { Action } from '../../parts/Action';
import { Late } from '../../parts/Late';
import { Evaluations } from './Evaluations';
import { useRefreshing } from './hooks';

/** An evaluator's work: appeals to decide, and contacts to score. */
export function Assignments(): ReactNode {
  const t = useText();
  useTitle(t('nav.evaluations'));
  const [{ companies }, client, refreshing] = [useSession(), useClientFilter(), useRefreshing()];
  const { evaluates, read, appealed, waiting } = useAssignments();
  if (!evaluates) return <Missing />;
  return (
    <main id="main" className="page quality">
      <div className="heading">
        <h1>{waiting ? t('scoring.waiting', { count: waiting.length }) : t('nav.evaluations')}</h1>
        <Action
          title={t('scoring.draw')}
          effect={t('scoring.drawEffect')}
          signed={false}
          act={(_, fields) => refreshing(drawSample(String(fields.get('company'))))}
        >
          <label>
            {t('shell.client')}
            <select name="company" defaultValue={client}>
              {companies.map((it) => (
                <option key={it.companyId} value={it.companyId}>
                  {it.companyName}
                </option>
              ))}
            </select>
          </label>
        </Action>
      </div>
      <Late of={read} />
      {appealed.length > 0 && <Evaluations title={t('scoring.appeals')} none="" rows={appealed} />}
      {waiting && <Evaluations title={t('scoring.toScore')} none={t('scoring.nothingToScore')} rows={waiting} />}
    </main>
  );
}

/** The appeals alone. */
export function Appeals(): ReactNode {
  const t = useText();
  useTitle(t('scoring.appeals'));
  const { evaluates, read, appealed } = useAssignments();
  if (!evaluates) return <Missing />;
  return (
    <main id="main" className="page">
      <Evaluations
        heading="h1"
        title={t('scoring.appeals')}
        none={read.data ? t('scoring.noAppeals') : ''}
        rows={appealed}
      />
      <Late of={read} />
    </main>
  );
}

function useAssignments() {
  const [evaluates, client] = [useMay('evaluate'), useClientFilter()];
  const read = useQuery({ ...assignmentsQuery(), enabled: evaluates });
  const shown = read.data?.filter((it) => !client || it.companyId === client);
  const appealed = shown?.filter((it) => it.state === 'EVALUATION_STATE_APPEALED') ?? [];
  return { evaluates, read, appealed, waiting: shown?.filter((it) => it.state !== 'EVALUATION_STATE_APPEALED') };
}
