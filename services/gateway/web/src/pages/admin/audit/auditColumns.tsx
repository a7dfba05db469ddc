import { useMemo, type ReactNode } from 'react';

import type { Audited } from '../../../api/admin/audit';
import { useNames } from '../../../api/names';
import { useFormats, useText } from '../../../i18n/text';
import type { Column } from '../../../parts/DataTable';
import { ACTIONS, ACTORS } from './auditText';
import { Actor, Detail, Subject, type Entry } from './EntryCells';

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
      column('who', t('audit.who'), (it) => <Actor of={it} />),
      column('what', t('audit.what'), (it) => (
        <>
          {word(ACTIONS, it.action)}
          {it.detail && <Detail of={it} />}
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
