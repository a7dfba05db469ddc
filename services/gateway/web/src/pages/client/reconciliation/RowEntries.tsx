import { useInfiniteQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { useEffect, useMemo, useRef, type ReactNode } from 'react';

import { entriesQuery, type Entry, type Row, type Section, type Statement } from '../../../api/billing/reconciliation';
import { useNames } from '../../../api/names';
import { useFormats, useText } from '../../../i18n/text';
import { DataTable, type Column } from '../../../parts/DataTable';
import { Late } from '../../../parts/Late';
import { Pending } from './Pending';
import { isTimed } from './rows';
import { useRowText } from './useRowText';

interface Props {
  company: string;
  statement: Statement;
  month: string;
  row: Row;
  section?: Section;
}

/** An entry has no id: a contact may have one for each queue. */
type Numbered = Entry & { place: number };

/** The contacts of one row, which add up to it. */
export function RowEntries({ company, statement, month, row, section }: Props): ReactNode {
  const t = useText();
  const { moment, number } = useFormats();
  const text = useRowText();
  const name = useNames(company);
  const read = useInfiniteQuery(entriesQuery(company, month, row.row));
  const { data, hasNextPage, isFetchingNextPage, fetchNextPage } = read;
  const entries = useMemo(
    () => (data?.pages.flatMap((page) => page.entries) ?? []).map((it, place) => Object.assign({ place }, it)),
    [data],
  );
  const timed = isTimed(row, section);
  const columns = useMemo((): Column<Numbered>[] => {
    const lines = [...statement.sections.flatMap((it) => it.lines), ...statement.otherLines];
    const began = (it: Entry) => (it.beganAtMs === '0' ? t('reconciliation.wholeMonth') : moment(it.beganAtMs));
    return [
      {
        id: 'began',
        title: t('reconciliation.began'),
        cell: (it) =>
          it.contactId ? (
            <Link to="/$company/calls/$contact" params={{ company, contact: it.contactId }} data-row="">
              {began(it)}
            </Link>
          ) : (
            began(it)
          ),
      },
      {
        id: 'where',
        title: t(section?.source === 'timesheets' ? 'column.agent' : 'column.queue'),
        cell: (it) => name(it.agentId || it.queueId) || lines.find((line) => line.lineId === it.lineId)?.name || '–',
      },
      {
        id: 'quantity',
        title: t(timed ? 'reconciliation.time' : 'reconciliation.pieces'),
        cell: (it) => text.quantity(it, timed),
        figure: true,
      },
    ];
  }, [t, moment, name, text, company, statement, timed, section]);
  const label = text.label(row, section);
  const count = Number(row.entryCount);
  // On a narrow screen the contacts are below the whole statement.
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => void heading.current?.scrollIntoView({ block: 'center' }), []);
  return (
    <section className="item">
      <h2 ref={heading}>{label}</h2>
      {section && <p className="quiet">{text.title(section)}</p>}
      <Late of={read} />
      {read.isPending && <Pending />}
      {entries.length > 0 && (
        <DataTable
          label={label}
          columns={columns}
          rows={entries}
          id={(it) => String(it.place)}
          onEnd={() => hasNextPage && !isFetchingNextPage && void fetchNextPage()}
          total={{ began: t('items.all', { count, number: number(count) }), quantity: text.quantity(row, timed) }}
        />
      )}
    </section>
  );
}
