import { wordsOf } from '../../format/ids';
import { useNames } from '../../api/names';

/** Looks up the name of a site. One that the operator has not listed is shown by its id, without the prefix. */
export function useSiteNames(): (siteId: string) => string {
  const name = useNames();
  return (siteId) => name(siteId).replace(/^sit_.*/, wordsOf);
}
