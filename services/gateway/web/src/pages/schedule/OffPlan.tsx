import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { useNames } from '../../api/names';
import { adherenceQuery } from '../../api/rosters';
import { useFormats, useText } from '../../i18n/text';
import { ongoing } from './figures';

const NAMED_COUNT = 3;

/** On the floor: the agents who are off plan now. The floor works without rosters, so a failure shows nothing. */
export function OffPlan({ among }: { among?: ReadonlySet<string> }): ReactNode {
  const t = useText();
  const name = useNames();
  const { data, error } = useQuery({
    ...adherenceQuery({}),
    retry: false,
    refetchInterval: ({ state }) => (state.error || !state.data?.agents.length ? 60_000 : 10_000),
  });
  const { list } = useFormats();
  const out = data?.agents.filter((it) => ongoing(it) && (!among || among.has(it.agentId))) ?? [];
  if (error || out.length === 0) return null;
  const names = out.slice(0, NAMED_COUNT).map((it) => name(it.agentId));
  const rest = out.length > NAMED_COUNT ? [t('roster.others', { count: out.length - NAMED_COUNT })] : [];
  return (
    <p className="small foot">
      <Link to="/schedule">{t('roster.floor', { names: list([...names, ...rest]) })}</Link>
    </p>
  );
}
