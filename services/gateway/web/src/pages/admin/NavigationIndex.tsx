import { useEffect, type ReactNode } from 'react';

import { useClientFilter } from '../../app/client';
import { addressOf } from '../../app/navigation/places';
import { publishSetupIndex, type SetupIndex } from '../../app/navigation/setupIndex';
import { phone } from '../../format/names';
import { useText } from '../../i18n/text';
import { SetupProvider, useSetup } from './changes/context';
import { partsOf, textOf, type Kind } from './changes/edits';
import { SECTIONS, useWords } from './changes/words';

const KINDS = Object.keys(SECTIONS) as Kind[];

/** The lists in a client's definition that have pages of their own. */
const PARTS = [
  ['campaigns', '/setup/campaigns', 'setup.key.campaigns'],
  ['evaluation_forms', '/$company/forms', 'nav.forms'],
  ['webhooks', '/setup/integrations', 'setup.key.webhooks'],
] as const;

/** Gives the navigation the size of each section, and the search the items by name. */
export function NavigationIndex(): null {
  const { items, name, title, revision } = useSetup();
  const t = useText();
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
    const logins = new Map(items('person').map(({ value }) => [value.agent, textOf(value.login)]));
    const definitions: SetupIndex['find'] = (test) =>
      KINDS.flatMap(shown)
        // An agent's sign-in is found as the agent.
        .filter((it) => it.kind !== 'person' || it.value.role !== 'agent')
        .filter((it) => test(title(it)) || test(logins.get(it.key) ?? textOf(it.value.login)))
        .map((it) => ({
          id: `setup-${it.kind}-${encodeURIComponent(it.key)}`,
          title: phone(title(it)),
          detail: [words.kind(it.kind), it.kind !== 'contract' && name(it.companyId)].filter(Boolean).join(', '),
          address: { to: `/setup/${SECTIONS[it.kind]}`, search: { id: it.key, client } },
        }));
    const parts = items('company')
      .filter((it) => !client || it.key === client)
      .flatMap((company) =>
        PARTS.flatMap(([key, route, label]) =>
          partsOf(company.value[key]).map((it) => ({
            id: `setup-${company.key}-${textOf(it.id)}`,
            title: textOf(it.title ?? it.name ?? it.url),
            detail: `${t(label)}, ${title(company)}`,
            address: addressOf(route, company.key, { id: textOf(it.id) }),
          })),
        ),
      );
    const find: SetupIndex['find'] = (test) => [...definitions(test), ...parts.filter((it) => test(it.title))];
    publishSetupIndex(revision ? { counts, find } : undefined);
    return () => publishSetupIndex(undefined);
  }, [items, name, title, revision, words, client, t]);
  return null;
}

/** The same for a search from a page outside the set-up. */
export const StandaloneIndex = (): ReactNode => (
  <SetupProvider>
    <NavigationIndex />
  </SetupProvider>
);
