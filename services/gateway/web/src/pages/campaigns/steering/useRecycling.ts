import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { useRouter } from '@tanstack/react-router';
import { useEffect, useState } from 'react';

import {
  previewRecycling,
  recycleLeads,
  supplyQuery,
  undoRecycling,
  type Recycling,
} from '../../../api/campaigns/steering';
import { useText } from '../../../i18n/text';
import { useCampaignPath } from '../CampaignFrame';
import { partsOf, sumCounts, type ListCounts } from './parts';

/** Counts what a choice would do. `latest` outlasts a change of the choice; `current` is absent until that is counted. */
export function useRecyclingPreview(listId: string, choice: Recycling) {
  const path = { ...useCampaignPath(), list_id: listId };
  const recycling = choice.outcomes.length + choice.wrapUpCodes.length > 0 ? choice : undefined;
  const [rowCount, setRowCount] = useState(0);
  const [latest, setLatest] = useState<ListCounts>();
  const read = useQuery({
    queryKey: ['recycling', listId, recycling],
    queryFn: async ({ signal }) => {
      const counts = [];
      setRowCount(0);
      for await (const [part, rows] of partsOf((token) => previewRecycling(path, recycling, token, signal))) {
        if (part.counts) counts.push(part.counts);
        setRowCount(rows);
      }
      return sumCounts(counts);
    },
    // A count reads the whole list, so it is neither repeated unasked nor kept.
    refetchOnWindowFocus: false,
    retry: false,
    gcTime: 0,
  });
  if (read.data && read.data !== latest) setLatest(read.data);
  return { read, rowCount, latest, current: read.isFetching || read.error ? undefined : read.data };
}

/** Recycles a list, or undoes that. `done` is what the dialler has confirmed, also after a failure. */
export function useRecycling(listId: string) {
  const t = useText();
  const campaign = useCampaignPath();
  const path = { ...campaign, list_id: listId };
  const queries = useQueryClient();
  const [done, setDone] = useState({ rowCount: 0, leadCount: 0 });
  // When the latest recycling began. One that completes a broken one keeps that time, so that Undo covers both.
  const [begun, setBegun] = useState<{ atMs: string; complete: boolean }>();
  const advance = (rowCount: number, count = '0') =>
    setDone((old) => ({ rowCount, leadCount: old.leadCount + Number(count) }));
  const recycle = async (choice: Recycling) => {
    if (begun?.complete) setBegun(undefined);
    for await (const [part, rows] of partsOf((token) => recycleLeads(path, choice, token))) {
      setBegun((old) => ({ atMs: old?.atMs ?? part.recycledAtMs, complete: !part.nextPageToken }));
      advance(rows, part.counts?.recycledCount);
    }
  };
  const undo = async () => {
    for await (const [part, rows] of partsOf((token) => undoRecycling(path, begun?.atMs ?? '0', token)))
      advance(rows, part.closedCount);
    setBegun(undefined);
  };
  const run = useMutation({
    onMutate: () => setDone({ rowCount: 0, leadCount: 0 }),
    mutationFn: (job: Recycling | 'undo') => (job === 'undo' ? undo() : recycle(job)),
    onSettled: () => {
      void queries.resetQueries({ queryKey: ['recycling', listId] });
      return queries.invalidateQueries(supplyQuery(campaign));
    },
  });
  // The router's `useBlocker` would be part of the first script.
  const { history } = useRouter();
  useEffect(
    () => (run.isPending ? history.block({ blockerFn: () => !confirm(t('campaign.recycle.leave')) }) : undefined),
    [run.isPending, history, t],
  );
  return { run, done, undoesLatest: Boolean(begun) };
}
