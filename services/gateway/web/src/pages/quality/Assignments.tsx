import './quality.css';

import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { assignmentsQuery, drawSample } from '../../api/quality/evaluations';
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
  const [{ companies }, refreshing, evaluates, kpis] = [
    useSession(),
    useRefreshing(),
    useMay('evaluate'),
    useMay('kpis'),
  ];
  const read = useQuery({ ...assignmentsQuery(), enabled: evaluates });
  if (!evaluates) return <Missing />;
  const appealed = read.data?.filter((it) => it.state === 'EVALUATION_STATE_APPEALED') ?? [];
  const waiting = read.data?.filter((it) => it.state !== 'EVALUATION_STATE_APPEALED');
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
            <select name="company">
              {companies.map((it) => (
                <option key={it.companyId} value={it.companyId}>
                  {it.companyName}
                </option>
              ))}
            </select>
          </label>
        </Action>
      </div>
      <p className="marks">
        {kpis && <Link to="/quality/kpis">{t('kpi.title')}</Link>}
        {companies.map((it) => (
          <Link key={it.companyId} to="/$company/quality" params={{ company: it.companyId }}>
            {it.companyName}
          </Link>
        ))}
      </p>
      <Late of={read} />
      {appealed.length > 0 && <Evaluations title={t('scoring.appeals')} none="" rows={appealed} />}
      {waiting && <Evaluations title={t('scoring.toScore')} none={t('scoring.nothingToScore')} rows={waiting} />}
    </main>
  );
}
