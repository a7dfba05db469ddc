/** What staff choose from: colleagues, queues and break reasons. */

import { useQuery } from '@tanstack/react-query';

import { namesQuery } from '../names';
import type { components } from '../schema';

type OperatorNames = components['schemas']['trunkline.directory.v1.ListNamesResponse'];
export type DisplayName = components['schemas']['trunkline.directory.v1.DisplayName'];

/** The operator's break reasons; `undefined` while they are not known. An empty list allows any word. */
export function useBreakReasons(): OperatorNames['notReadyReasons'] | undefined {
  const names: Partial<OperatorNames> | undefined = useQuery(namesQuery()).data;
  return names?.notReadyReasons;
}
