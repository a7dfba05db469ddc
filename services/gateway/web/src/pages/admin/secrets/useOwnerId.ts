import { useQuery } from '@tanstack/react-query';

import { secretsQuery } from '../../../api/admin/secrets';
import { partsOf, unused, type Item } from '../changes/edits';

/**
 * The id for a new trunk, webhook or interpreter line in the list `k` of these items. With the id of a removed one, it
 * would send that one's secret to another server, or replace a secret that is still in use.
 */
export function useOwnerId(stem: string, items: Item[], k: string): string {
  const secrets = useQuery(secretsQuery).data ?? [];
  const rows = items.flatMap(({ value, saved }) => [value[k], saved?.[k]].flatMap(partsOf));
  return unused(stem, (id) => rows.some((it) => it.id === id) || secrets.some((it) => it.name.startsWith(`${id}.`)));
}
