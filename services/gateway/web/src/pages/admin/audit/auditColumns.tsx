import { Link } from '@tanstack/react-router';
import { useMemo, type ReactNode } from 'react';

import type { Audited } from '../../../api/admin/audit';
import { useNames } from '../../../api/names';
import { ServerText, useFormats, useText } from '../../../i18n/text';
import type { Column } from '../../../parts/DataTable';
import { ACTIONS, ACTORS } from './auditText';

type Entry = NonNullable<Audited['entry']>;

/** What a row tells of an action: when, by whom, what, and about what. */
export function useAuditColumns(): Column<Audited>[] {
  const name = useNames();
  const t = useText();
  const { moment } = useFormats();
  return useMemo(() => {
    const column = (id: string, title: string, cell: (of: Entry) => ReactNode, wide = false): Column<Audited> => ({
      id,
      title,
      cell: ({ entry }) => entry && cell(entry),
      wide,
    });
    const word = (of: Record<string, Parameters<typeof t>[0]>, it: string) => (of[it] ? t(of[it]) : it);
    return [
      column('at', t('audit.when'), (it) => <span className="unbroken">{moment(it.atMs)}</span>),
      column('who', t('audit.who'), (it) => (
        <Link to="/setup/audit" search={{ actor: it.actor }} data-row="" className="token unbroken" title={it.actor}>
          {it.actor || '–'}
        </Link>
      )),
      column('what', t('audit.what'), (it) => (
        <>
          {word(ACTIONS, it.action)}
          {it.detail && (
            <p className="small quiet token">
              <ServerText of={it.detail} />
            </p>
          )}
        </>
      )),
      column('subject', t('audit.subject'), (it) => <Subject of={it} />),
      column('client', t('shell.client'), (it) => (it.companyId ? name(it.companyId) : '–'), true),
      column(
        'from',
        t('audit.address'),
        (it) => [word(ACTORS, it.actorKind), it.address].filter(Boolean).join(', '),
        true,
      ),
    ];
  }, [t, name, moment]);
}

/** A call leads to its story. */
function Subject({ of: { companyId, subject } }: { of: Entry }): ReactNode {
  const name = useNames();
  if (/^revision \d+$/.test(subject)) return <ServerText of={subject} />;
  if (!companyId || !subject.startsWith('ctc_')) return <span className="token">{name(subject) || '–'}</span>;
  return (
    <Link to="/$company/calls/$contact" params={{ company: companyId, contact: subject }} className="token unbroken">
      {subject}
    </Link>
  );
}
