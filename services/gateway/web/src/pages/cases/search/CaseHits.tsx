import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { HitText } from '../../../app/navigation/search/HitText';
import type { Client } from '../../../app/useEachClient';
import { useText } from '../../../i18n/text';
import { wordsOfQuery } from '../../../report/speech/Highlighted';
import { DeskSearchStatus, MoreHits, useDeskSearch } from './DeskSearch';

/** What a search finds, in the place of the list. */
export function CaseHits(props: { agentId: string; query: string; clients: Client[]; chosen?: string }): ReactNode {
  const { agentId, query, clients, chosen } = props;
  const t = useText();
  const sections = useDeskSearch(agentId, query, clients);
  const listed = sections.filter((it) => it.hits.length > 0 || it.loadMore);
  return (
    <>
      {listed.map((section) => (
        <div key={section.kind} className="case-hits">
          <h2 className="quiet">{t('search.kind', { kind: section.kind })}</h2>
          <ul>
            {section.hits.map((it) => (
              <li key={it.id}>
                <Link
                  from="/cases"
                  search={(search) => ({ ...search, thread: it.thread?.threadId })}
                  resetScroll={false}
                  className="thread-hit"
                  data-row
                  aria-current={it.thread?.threadId === chosen || undefined}
                >
                  <HitText of={it} words={wordsOfQuery(query)} severalClients={clients.length > 1} />
                </Link>
              </li>
            ))}
          </ul>
          <MoreHits of={[section]} />
        </div>
      ))}
      <DeskSearchStatus query={query} sections={sections} empty={listed.length === 0} />
    </>
  );
}
