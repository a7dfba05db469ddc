import { useQuery, useQueryClient } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { useMemo, useState, type ReactNode } from 'react';

import { releaseWork, suspendedQuery, type Suspended as Work } from '../../api/billing/margin';
import { useNames } from '../../api/names';
import { absent } from '../../api/problem';
import { duration } from '../../format/duration';
import { ServerText, useFormats, useText } from '../../i18n/text';
import { Action } from '../../parts/Action';
import type { Column } from '../../parts/DataTable';
import { Late } from '../../parts/Late';
import { Rows } from '../../parts/Rows';

/** Work that no contract is for, or whose facts contradict each other. Hidden where billing cannot list it. */
export function Suspended({ company }: { company: string }): ReactNode {
  const name = useNames();
  const t = useText();
  const { moment } = useFormats();
  const read = useQuery(suspendedQuery(company));
  const columns = useMemo(
    (): Column<Work>[] => [
      {
        id: 'ended',
        title: t('column.ended'),
        cell: (it) =>
          it.contactId ? (
            <Link to="/$company/calls/$contact" params={{ company, contact: it.contactId }} data-row="">
              {moment(it.endedAtMs)}
            </Link>
          ) : (
            moment(it.endedAtMs)
          ),
      },
      { id: 'agent', title: t('column.agent'), cell: (it) => (it.agentId ? name(it.agentId) : '–'), wide: true },
      { id: 'why', title: t('suspended.why'), cell: (it) => <ServerText of={it.reason} /> },
      {
        id: 'measured',
        title: t('column.measured'),
        cell: (it) => (it.measuredMs === '0' ? '–' : duration(Number(it.measuredMs))),
        figure: true,
        wide: true,
      },
      {
        id: 'release',
        title: '',
        cell: (it) => (it.contradictory ? <Release company={company} of={it} /> : null),
        figure: true,
      },
    ],
    [t, name, moment, company],
  );
  if (absent(read.error)) return null;
  return (
    <>
      <Rows
        title={t('suspended.title')}
        none={read.data ? t('suspended.none') : ''}
        columns={columns}
        rows={read.data?.work ?? []}
        id={(it) => it.itemId}
      />
      <Late of={read} />
    </>
  );
}

/** The operator says how long it took, or that it is free. */
function Release({ company, of }: { company: string; of: Work }): ReactNode {
  const t = useText();
  const { moment } = useFormats();
  const queries = useQueryClient();
  const [free, setFree] = useState(false);
  const act = async (fields: FormData) => {
    const reason = String(fields.get('why')).trim();
    const began = Number(of.endedAtMs) - Number(fields.get('seconds')) * 1000;
    const times = { beganAtMs: String(began), endedAtMs: of.endedAtMs, reason };
    await releaseWork(company, of.itemId, free ? { free, reason } : times);
    await queries.invalidateQueries(suspendedQuery(company));
  };
  return (
    <Action title={t('suspended.release')} about={moment(of.endedAtMs)} act={(_, fields) => act(fields)} signed={false}>
      <label className="choice">
        <input type="checkbox" checked={free} onChange={(event) => setFree(event.target.checked)} />
        {t('suspended.free')}
      </label>
      {!free && (
        <label>
          {t('suspended.seconds')}
          <input name="seconds" type="number" min={1} max={86_400} required />
        </label>
      )}
      <label>
        {t('action.reason')}
        <input name="why" required maxLength={200} autoComplete="off" />
      </label>
    </Action>
  );
}
