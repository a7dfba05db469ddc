import { Link } from '@tanstack/react-router';
import { useMemo, type ReactNode } from 'react';

import { useNames, useResultNames } from '../../api/names';
import type { Contact } from '../../api/queries';
import { duration } from '../../format/duration';
import { maskedPhone } from '../../format/names';
import { useFormats, useText } from '../../i18n/text';
import type { Column } from '../../parts/DataTable';
import { useCaller } from './caller';
import { ORIGINS, resultText, translated } from './contactWords';
import { outcomeId } from './outcome';

/** What a row tells of a call. Its time leads to its story. */
export function useContactColumns(company: string): Column<Contact>[] {
  const t = useText();
  const { moment } = useFormats();
  const caller = useCaller(maskedPhone);
  const [name, result] = [useNames(company), useResultNames(company)];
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
      { id: 'origin', title: t('column.origin'), cell: (it) => translated(t, ORIGINS, it.origin), wide: true },
      {
        id: 'queue',
        title: t('column.queue'),
        cell: (it) => chain([...it.queueSegments.map((part) => part.queueId), it.queueId].filter(Boolean).map(name)),
        wide: true,
      },
      {
        id: 'agent',
        title: t('column.agent'),
        cell: (it) => chain(it.agentSegments.map((part) => name(part.agentId))),
        wide: true,
      },
      {
        id: 'outcome',
        title: t('column.outcome'),
        cell: (it) => <Outcome of={it} />,
      },
      {
        id: 'waited',
        title: t('column.waited'),
        cell: (it) => (it.endedAtMs === '0' ? span(it.waitedMs) : duration(Number(it.waitedMs))),
        figure: true,
        wide: true,
      },
      { id: 'talked', title: t('column.talked'), cell: (it) => span(it.talkMs), figure: true },
      {
        id: 'result',
        title: t('column.result'),
        cell: (it) => resultText(t, it, result(it.wrapUpCode)) || '–',
        wide: true,
      },
      {
        id: 'notes',
        title: t('column.notes'),
        cell: (it) => <span className="brief">{it.notes.map((note) => note.text).join(' · ')}</span>,
        wide: true,
      },
    ],
    [t, moment, company, caller, name, result],
  );
}

/** Several names in order, each once. */
const chain = (names: string[]) => [...new Set(names)].join(' → ') || '–';

const span = (ms: string) => (ms === '0' ? '–' : duration(Number(ms)));

function Outcome({ of }: { of: Contact }): ReactNode {
  const t = useText();
  const tone = of.endedAtMs === '0' ? 'live' : of.cause === 'completed' ? 'kept' : 'lost';
  return <span className={`outcome ${tone}`}>{t(outcomeId(of), { waited: duration(Number(of.waitedMs)) })}</span>;
}
