import { useMutation, useQueryClient } from '@tanstack/react-query';

import { configureList, supplyQuery, type ListSettings } from '../../../api/campaigns/steering';
import { useCampaignPath } from '../CampaignFrame';

/** Changes a list's settings. Changes are sent in order, and each is pending until the page shows it. */
export function useListSettings() {
  const path = useCampaignPath();
  const queries = useQueryClient();
  return useMutation({
    scope: { id: 'list-settings' },
    mutationFn: ({ listId, ...settings }: ListSettings & { listId: string }) =>
      configureList({ ...path, list_id: listId }, settings),
    onSuccess: () => queries.invalidateQueries(supplyQuery(path)),
  });
}
