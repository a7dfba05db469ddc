import { useEffect, type ReactNode } from 'react';

import { useClientFilter } from '../../app/client';
import { publishSetupIndex, type SetupIndex } from '../../app/navigation/setupIndex';
import { phone } from '../../format/names';
import { SetupProvider, useSetup } from './changes/context';
import { partsOf, type Kind } from './changes/edits';
import { SECTIONS, useWords } from './changes/words';

const KINDS = (Object.keys(SECTIONS) as Kind[]).filter((it) => SECTIONS[it] !== 'access');

/** Gives the navigation the size of each section, and the search the items by name. */
export function NavigationIndex(): null {
  const { items, name, title, revision } = useSetup();
  const words = useWords();
  const client = useClientFilter();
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
        .map((it) => ({
          id: `setup-${it.kind}-${encodeURIComponent(it.key)}`,
          title: phone(title(it)),
          detail: [words.kind(it.kind), it.kind !== 'contract' && name(it.companyId)].filter(Boolean).join(', '),
          address: { to: `/setup/${SECTIONS[it.kind]}`, search: { id: it.key, client } },
        }));
    publishSetupIndex(revision ? { counts, find } : undefined);
    return () => publishSetupIndex(undefined);
  }, [items, name, title, revision, words, client]);
  return null;
}

/** The same for a search from a page outside the set-up. */
export const StandaloneIndex = (): ReactNode => (
  <SetupProvider>
    <NavigationIndex />
  </SetupProvider>
);
