import { useEffect } from 'react';

import { publishSetupIndex, type SetupIndex } from '../../app/navigation/setupIndex';
import { phone } from '../../format/names';
import { useSetup } from './changes/context';
import { partsOf, type Kind } from './changes/edits';
import { SECTIONS, useWords } from './changes/words';
import { useAddress } from './lists/address';

const FOUND_COUNT_MAX = 20;
const KINDS = (Object.keys(SECTIONS) as Kind[]).filter((it) => SECTIONS[it] !== 'access');

/** Gives the navigation the size of each section, and the search the items by name. */
export function NavigationIndex(): null {
  const { items, name, title, revision } = useSetup();
  const words = useWords();
  const [{ client }] = useAddress();
  useEffect(() => {
    const shown = (kind: Kind) => items(kind).filter((it) => !client || !it.companyId || it.companyId === client);
    const operator = items('operator')[0]?.value;
    const counts = {
      ...Object.fromEntries(
        KINDS.filter((it) => it !== 'operator').map((it) => [`/setup/${SECTIONS[it]}`, shown(it).length]),
      ),
      '/setup/access': items('person').length,
      '/setup/breaks': partsOf(operator?.not_ready_reasons).length,
      '/setup/trunks': partsOf(operator?.trunks).length,
      '/setup/revisions': Number(revision),
    };
    const find: SetupIndex['find'] = (test) =>
      KINDS.flatMap(shown)
        .filter((it) => test(title(it)))
        .slice(0, FOUND_COUNT_MAX)
        .map((it) => ({
          title: phone(title(it)),
          detail: [words.kind(it.kind), it.kind !== 'contract' && name(it.companyId)].filter(Boolean).join(', '),
          address: { to: `/setup/${SECTIONS[it.kind]}`, search: { id: it.key } },
        }));
    publishSetupIndex(revision ? { counts, find } : undefined);
    return () => publishSetupIndex(undefined);
  }, [items, name, title, revision, words, client]);
  return null;
}
