import { lazy, type ComponentType } from 'react';

const loading = import('../knowledge/agent/atDesk');

/** The desk does not wait for these, and works without them when their download fails. */
const optional = <P>(pick: (module: Awaited<typeof loading>) => ComponentType<P>) =>
  lazy<ComponentType<P>>(() => loading.then(pick, () => () => null).then((it) => ({ default: it })));

export const NewsBanner = optional((it) => it.NewsBanner);
export const KnowledgePanel = optional((it) => it.KnowledgePanel);
