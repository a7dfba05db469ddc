import { useMemo, type ReactNode } from 'react';

import { duration } from '../../format/duration';
import type { MessageId } from '../../i18n/languages';
import { useFormats, useText } from '../../i18n/text';
import type { Column } from '../../parts/DataTable';
import type { CallSearch, Figure } from '../contacts/calls';
import { CallsLink } from '../contacts/CallsLink';
import type { Tally } from './tally';

export interface Row {
  key: string;
  name: ReactNode;
  sort: string | number;
  tally: Tally;
  /** Whether its service level is below the agreed one. */
  short?: boolean;
  /** The filter for the contacts of one of its figures; `null` where no list holds exactly those. */
  calls: (figure: Figure) => CallSearch | null;
}

/** The columns of a report. Each figure opens its contacts. */
export function useTallyColumns(company: string, first: string): Column<Row>[] {
  const t = useText();
  const { number, percent } = useFormats();
  return useMemo(() => {
    const column = (
      id: keyof Tally,
      title: MessageId,
      figure: Figure,
      write: (value: number, row: Row) => ReactNode,
    ) => ({
      id,
      title: t(title),
      cell: (row: Row) => {
        const value = row.tally[id];
        if (value === null) return '–';
        const filter = value > 0 ? row.calls(figure) : null;
        const longest = id === 'longestWaitMs' && { longer: String(value / 1000) };
        return (
          <CallsLink company={company} of={filter && { ...filter, ...longest }}>
            {write(value, row)}
          </CallsLink>
        );
      },
      by: (row: Row) => row.tally[id] ?? -1,
      figure: true,
      wide: !['entered', 'abandoned', 'serviceLevel'].includes(id),
      minor: ['handled', 'transferRate', 'outbound'].includes(id),
    });
    const level = (value: number, { short }: Row) => (
      <b className={short ? 'short' : ''}>
        {percent(value)}
        {short && <span className="unseen">{t('column.short')}</span>}
      </b>
    );
    return [
      { id: 'name', title: first, cell: (row) => row.name, by: (row) => row.sort },
      column('entered', 'column.calls', 'entered', number),
      column('answered', 'column.answered', 'answered', number),
      column('abandoned', 'column.abandoned', 'abandoned', number),
      column('serviceLevel', 'column.level', 'answered_in_time', level),
      column('speedOfAnswerMs', 'column.wait', 'answered', duration),
      column('longestWaitMs', 'column.longest', 'entered', duration),
      column('handled', 'column.handled', 'handled', number),
      column('handlingMs', 'column.handling', 'handled', duration),
      column('transferRate', 'metric.transferRate', 'transferred', percent),
      column('outbound', 'column.outbound', 'outbound', number),
    ];
  }, [t, number, percent, first, company]);
}
