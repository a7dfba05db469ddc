import { Link } from '@tanstack/react-router';
import { useMemo } from 'react';

import { useNames } from '../../api/names';
import type { Contact } from '../../api/queries';
import { duration } from '../../format/duration';
import { maskedPhone } from '../../format/names';
import { useFormats, useText } from '../../i18n/text';
import type { Column } from '../../parts/DataTable';
import { useCaller } from './caller';

/** The columns of a contact that no agent answered. Its time leads to its page. */
export function useContactColumns(company: string): Column<Contact>[] {
  const t = useText();
  const { moment } = useFormats();
  const caller = useCaller(maskedPhone);
  const name = useNames(company);
  return useMemo(
    () => [
      {
        id: 'arrived',
        title: t('column.arrived'),
        cell: (it) => (
          <Link
            to="/$company/calls/$contact"
            params={{ company, contact: it.contactId }}
            data-row=""
            className="unbroken"
          >
            {moment(it.arrivedAtMs)}
          </Link>
        ),
      },
      { id: 'caller', title: t('column.caller'), cell: (it) => <span className="unbroken">{caller(it)}</span> },
      { id: 'queue', title: t('column.queue'), cell: (it) => queuesOf(it, name), wide: true },
      { id: 'waited', title: t('column.waited'), cell: waitOf, figure: true, wide: true },
    ],
    [t, moment, company, caller, name],
  );
}

/** Several names in order, each once. */
export const chain = (names: string[]): string => [...new Set(names)].join(' → ') || '–';

export const span = (ms: string): string => (ms === '0' ? '–' : duration(Number(ms)));

export const queuesOf = (of: Contact, name: (id: string) => string): string =>
  chain([...of.queueSegments.map((part) => part.queueId), of.queueId].filter(Boolean).map(name));

export const waitOf = (of: Contact): string =>
  of.endedAtMs === '0' ? span(of.waitedMs) : duration(Number(of.waitedMs));
