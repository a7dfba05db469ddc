import type { ReactNode } from 'react';

import { DataTable, type Column } from './DataTable';

interface Props<T> {
  title: string;
  /** `h1` when the table is the whole page. */
  heading?: 'h1' | 'h2';
  /** What stands there instead of an empty table. */
  none: string;
  columns: Column<T>[];
  rows: T[];
  id: (row: T) => string;
}

/** A table under its heading. */
export function Rows<T extends object>({
  title,
  heading: Heading = 'h2',
  none,
  columns,
  rows,
  id,
}: Props<T>): ReactNode {
  return (
    <section>
      <Heading>{title}</Heading>
      {rows.length > 0 ? (
        <DataTable label={title} columns={columns} rows={rows} id={id} />
      ) : (
        <p className="quiet">{none}</p>
      )}
    </section>
  );
}
