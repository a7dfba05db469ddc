/** What happens at a client this moment: pushed when it changes, asked for where there is no such stream. */

import { useQuery } from '@tanstack/react-query';
import { useSyncExternalStore } from 'react';

import type { LiveMoment } from './reporting';
import { absent } from '../problem';
import { liveQuery, type LiveBoard } from '../queries';
import { Watched } from '../watched';

const streams = new Map<string, Watched<LiveMoment, LiveMoment>>();

function streamOf(company: string): Watched<LiveMoment, LiveMoment> {
  const known = streams.get(company);
  if (known) return known;
  const stream = new Watched<LiveMoment, LiveMoment>({
    path: () => `/v1/companies/${encodeURIComponent(company)}/live:watch`,
    othersKnow: false,
    whole: () => true,
    changed: (message) => [message],
    gone: () => [],
    id: () => company,
    stale: () => false,
    placeless: true,
  });
  streams.set(company, stream);
  return stream;
}

export interface Live {
  board: LiveBoard | undefined;
  /** All that only the stream says; absent without it. */
  moment: LiveMoment | undefined;
  error: unknown;
  /** Unix time of the last message or answer; zero before the first. */
  dataUpdatedAt: number;
}

export function useLive(company: string): Live {
  const stream = streamOf(company);
  const { all, heardAt, error } = useSyncExternalStore(stream.listen, stream.now);
  const asked = useQuery({ ...liveQuery(company), enabled: absent(error) });
  const moment = all?.[0];
  if (absent(error)) return { ...asked, board: asked.data, moment: undefined };
  return { board: moment?.board, moment, error, dataUpdatedAt: heardAt };
}
