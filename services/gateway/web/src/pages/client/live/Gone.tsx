import { useQuery } from '@tanstack/react-query';
import { useMemo, type ReactNode } from 'react';

import { abandonedQuery, type Abandoned } from '../../../api/reports/intraday';
import type { Contact } from '../../../api/queries';
import { useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { Rows } from '../../../parts/Rows';
import { useContactColumns } from '../../../report/contacts/contactColumns';

type Row = Contact & Omit<Abandoned, 'contact'>;

/** The contacts abandoned within the last hour, and whether the same number was served since. */
export function Gone({ company }: { company: string }): ReactNode {
  const t = useText();
  const read = useQuery(abandonedQuery(company));
  const rows = useMemo(
    () =>
      read.data?.contacts.flatMap(({ contact, ...since }): Row[] => (contact ? [{ ...contact, ...since }] : [])) ?? [],
    [read.data],
  );
  const columns = useContactColumns(company);
  const goneColumns = useMemo(() => {
    const since = (it: Row) => (it.identified ? t(it.servedContactId ? 'since.served' : 'since.not') : '–');
    return [...columns, { id: 'since', title: t('column.since'), cell: since }];
  }, [columns, t]);
  return (
    <>
      <Rows<Row>
        title={t('live.gone')}
        none={read.data ? t('live.nobodyGone') : ''}
        columns={goneColumns}
        rows={rows}
        id={(it) => it.contactId}
      />
      <Late of={read} />
    </>
  );
}
