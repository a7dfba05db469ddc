import './oversight.css';

import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useParams } from '@tanstack/react-router';
import { useMemo, type ReactNode } from 'react';

import { useNames } from '../../api/names';
import { certificationsQuery, changeCertification, type Certification } from '../../api/oversight';
import { absent } from '../../api/problem';
import { Missing } from '../../app/routes/Missing';
import { SettingsLink } from '../../app/routes/SettingsLink';
import { useMay } from '../../app/session';
import { useTitle } from '../../app/title';
import { useFormats, useText } from '../../i18n/text';
import { Action } from '../../parts/Action';
import { DataTable, type Column } from '../../parts/DataTable';
import { Late } from '../../parts/Late';

/** Which agents may serve a client, and until when. */
export function Certifications(): ReactNode {
  const t = useText();
  const { company } = useParams({ from: '/$company/agreement/certifications' });
  const name = useNames(company);
  const { date } = useFormats();
  const certifies = useMay('certify');
  useTitle(t('certifications.title'));
  const read = useQuery(certificationsQuery(company));
  const columns = useColumns(company, certifies);
  const rows = useMemo(
    () =>
      read.data?.agents
        .filter((it) => certifies || it.grantedAtMs !== '0')
        .toSorted(
          (one, other) => Number(other.valid) - Number(one.valid) || Number(one.endsAtMs) - Number(other.endsAtMs),
        ),
    [read.data, certifies],
  );
  if (absent(read.error)) return <Missing />;
  const exam = read.data?.examTitle ? read.data : undefined;
  return (
    <main id="main" className="page oversight">
      <h1>
        {exam
          ? t('certifications.count', { count: exam.agents.filter((it) => it.valid).length })
          : t('certifications.title')}
      </h1>
      <Late of={read} />
      {read.data && (
        <p className="lead quiet">
          {exam
            ? t(exam.required ? 'certifications.required' : 'certifications.voluntary', {
                title: exam.examTitle,
                version: exam.examVersion,
              })
            : t('certifications.noExam')}{' '}
          <SettingsLink to="exam" company={company}>
            {t(exam ? 'settings.exam.edit' : 'settings.exam.create')}
          </SettingsLink>
        </p>
      )}
      {exam?.warnings.map(({ queueId, endsAtMs }) => (
        <p key={queueId} className="outcome lost">
          {name(queueId)}:{' '}
          {endsAtMs === '0' ? t('certifications.noneLeft') : t('certifications.lastEnds', { day: date(endsAtMs) })}
        </p>
      ))}
      {exam && rows && (
        <section>
          <DataTable label={t('certifications.title')} columns={columns} rows={rows} id={(it) => it.agentId} />
        </section>
      )}
    </main>
  );
}

const stateOf = (it: Certification) =>
  it.valid ? 'valid' : it.revoked ? 'revoked' : it.grantedAtMs === '0' ? 'never' : 'expired';

function useColumns(company: string, certifies: boolean): Column<Certification>[] {
  const t = useText();
  const name = useNames(company);
  const { date } = useFormats();
  const queries = useQueryClient();
  return useMemo(() => {
    const change = (it: Certification, verb: 'grant' | 'revoke') => (
      <Action
        title={t(verb === 'grant' && it.valid ? 'certifications.renew' : `certifications.${verb}`)}
        about={name(it.agentId)}
        effect={t(`certifications.${verb}Effect`)}
        reasoned={false}
        act={async ({ author }) => {
          await changeCertification(company, it.agentId, verb, author);
          await queries.invalidateQueries(certificationsQuery(company));
        }}
      />
    );
    const columns: Column<Certification>[] = [
      { id: 'agent', title: t('column.agent'), cell: (it) => name(it.agentId), by: (it) => name(it.agentId) },
      {
        id: 'state',
        title: t('term.state'),
        cell: (it) => (
          <span className={it.valid ? 'outcome kept' : 'quiet'}>
            {t('certifications.state', { state: stateOf(it), day: date(it.endsAtMs) })}
          </span>
        ),
        by: (it) => Number(it.endsAtMs),
      },
      {
        id: 'source',
        title: t('certifications.source'),
        cell: (it) =>
          it.grantedAtMs === '0'
            ? '–'
            : it.authorName || it.author || t('certifications.byExam', { version: it.examVersion }),
        wide: true,
      },
      {
        id: 'change',
        title: t('certifications.change'),
        cell: (it) => (
          <div className="acts">
            {change(it, 'grant')}
            {it.valid && change(it, 'revoke')}
          </div>
        ),
      },
    ];
    return columns.filter((it) => certifies || it.id !== 'change');
  }, [t, name, date, queries, company, certifies]);
}
