import {
  createSortedRowModel,
  rowSortingFeature,
  tableFeatures,
  useTable,
  type SortingState,
} from '@tanstack/react-table';
import { useWindowVirtualizer } from '@tanstack/react-virtual';
import { useLayoutEffect, useMemo, useRef, useState, type ReactNode } from 'react';

import { compareNames } from '../format/text';
import { useRowKeys } from './rowKeys';

const ROW_PX = 33;
/** Fewer rows are all drawn, so that the browser can find and print them. */
const ALL_DRAWN_MAX = 300;

export interface Column<T> {
  id: string;
  title: string;
  cell: (row: T) => ReactNode;
  /** What the column is sorted by; absent where not all rows are here. */
  by?: (row: T) => number | string;
  /** Figures stand at the right. */
  figure?: boolean;
  /** Left out at phone width. */
  wide?: boolean;
  /** Left out beside a side pane on a laptop. */
  minor?: boolean;
}

interface Props<T> {
  label: string;
  columns: Column<T>[];
  rows: T[];
  id: (row: T) => string;
  selected?: string | undefined;
  /** The last line, one cell a column. */
  total?: Record<string, ReactNode>;
  /** Called when the last rows come into view. */
  onEnd?: () => void;
  /** The height of rows that a page makes taller. */
  rowPx?: number;
}

const compare = (one: number | string = 0, other: number | string = 0) =>
  typeof one === 'string' ? compareNames(one, String(other)) : one - Number(other) || 0;

const features = tableFeatures({
  rowSortingFeature,
  sortedRowModel: createSortedRowModel(),
});

/** Rows of 32 px under a header that stays. Of many rows only those in view are drawn. */
export function DataTable<T extends object>(props: Props<T>): ReactNode {
  const { columns, rows: data, id } = props;
  const [sorting, setSorting] = useState<SortingState>([]);
  const table = useTable({
    features,
    data,
    columns: useMemo(
      () =>
        columns.map(({ id: key, by }) => ({
          id: key,
          accessorFn: by ?? (() => 0),
          enableSorting: Boolean(by),
          sortFn: (one: { original: T }, other: { original: T }) => compare(by?.(one.original), by?.(other.original)),
        })),
      [columns],
    ),
    getRowId: id,
    state: { sorting },
    onSortingChange: setSorting,
  });
  const rows = table.getRowModel().rows;
  const element = useRef<HTMLTableElement>(null);
  useRowKeys(element);
  const drawn = useDrawn(element, rows.length, props.onEnd, props.rowPx);
  const kind = (column: Column<T>) =>
    [column.figure && 'r', column.wide && 'wide', column.minor && 'minor'].filter(Boolean).join(' ');
  return (
    <table ref={element} className="data" aria-label={props.label} aria-rowcount={rows.length + 1}>
      <thead>
        <tr>
          {columns.map((column) => {
            const sorted = sorting.find((it) => it.id === column.id);
            const order = sorted ? (sorted.desc ? 'descending' : 'ascending') : undefined;
            return (
              <th key={column.id} scope="col" className={kind(column)} aria-sort={order}>
                {column.by ? (
                  <button type="button" onClick={() => table.getColumn(column.id)?.toggleSorting()}>
                    {column.title}
                  </button>
                ) : (
                  column.title
                )}
              </th>
            );
          })}
        </tr>
      </thead>
      <tbody>
        <Gap px={drawn.before} columns={columns.length} />
        {rows.slice(drawn.from, drawn.to).map((row, index) => (
          <tr
            key={row.id}
            ref={drawn.measure}
            data-index={drawn.from + index}
            aria-rowindex={drawn.from + index + 2}
            aria-selected={row.id === props.selected || undefined}
          >
            {columns.map((column) => (
              <td key={column.id} className={kind(column)}>
                {column.cell(row.original)}
              </td>
            ))}
          </tr>
        ))}
        <Gap px={drawn.after} columns={columns.length} />
      </tbody>
      {props.total && (
        <tfoot>
          <tr>
            {columns.map((column) => (
              <td key={column.id} className={kind(column)}>
                {props.total?.[column.id]}
              </td>
            ))}
          </tr>
        </tfoot>
      )}
    </table>
  );
}

function Gap({ px, columns }: { px: number; columns: number }): ReactNode {
  if (px <= 0) return null;
  return (
    <tr aria-hidden="true" className="gap">
      <td colSpan={columns} style={{ height: px }} />
    </tr>
  );
}

/** Which rows are drawn, and how much room the others take. */
function useDrawn(table: React.RefObject<HTMLTableElement | null>, count: number, onEnd?: () => void, rowPx = ROW_PX) {
  const [top, setTop] = useState(0);
  useLayoutEffect(() => setTop(table.current?.offsetTop ?? 0), [table]);
  const virtual = useWindowVirtualizer({ count, estimateSize: () => rowPx, overscan: 20, scrollMargin: top });
  const items = virtual.getVirtualItems();
  const [first, last] = [items.at(0), items.at(-1)];
  const atEnd = count > 0 && (last?.index ?? 0) >= count - 1;
  useLayoutEffect(() => {
    if (atEnd) onEnd?.();
  }, [atEnd, onEnd, count]);
  if (count <= ALL_DRAWN_MAX || !first || !last)
    return { from: 0, to: Math.min(count, ALL_DRAWN_MAX), before: 0, after: 0, measure: undefined };
  return {
    from: first.index,
    to: last.index + 1,
    before: first.start - top,
    after: virtual.getTotalSize() - (last.end - top),
    // Rows whose text is broken are taller.
    measure: virtual.measureElement,
  };
}
