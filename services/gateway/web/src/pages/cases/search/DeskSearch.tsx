/** An agent's search in threads, on the page of cases and in the dialog that merges threads. */

import './search.css';

import type { ReactNode } from 'react';

import { searchDeskThreads } from '../../../api/desk/cases';
import type { Section } from '../../../app/navigation/search/hits';
import { refusalOf, SearchStatus } from '../../../app/navigation/search/HitText';
import { useThreadSections } from '../../../app/navigation/search/useThreadSections';
import type { Client } from '../../../app/useEachClient';
import { useFormats, useText } from '../../../i18n/text';
import { Why } from '../../../parts/Why';

/** The cases, customers and messages that match. A new query needs a new mount. */
export function useDeskSearch(agentId: string, query: string, clients: Client[]): Section[] {
  const { cases, customers, messages } = useThreadSections(refusalOf(query) ? '' : query, clients, {
    send: (companyId, request, signal) => searchDeskThreads(agentId, { ...request, companyId }, signal),
    address: (it) => ({ to: '/cases', search: { thread: it.threadId } }),
    eachThread: true,
  });
  return [cases, customers, messages];
}

/** Requests the next page of each section that has one. */
export function MoreHits({ of }: { of: Section[] }): ReactNode {
  const t = useText();
  if (!of.some((it) => it.loadMore)) return null;
  return (
    <button type="button" className="link small" onClick={() => of.forEach((it) => it.loadMore?.())}>
      {t(of.some((it) => it.hits.length > 0) ? 'cases.more' : 'search.older')}
    </button>
  );
}

/** Why hits are missing. */
export function DeskSearchStatus(props: { query: string; sections: Section[]; empty: boolean }): ReactNode {
  const { query, sections, empty } = props;
  const t = useText();
  const { list } = useFormats();
  const refusal = refusalOf(query);
  if (refusal) return <p role="alert">{t(refusal)}</p>;
  const failure = sections.find((it) => it.failure)?.failure;
  return (
    <>
      {failure && (
        <p className="missed">
          {failure.clients.length > 0 && `${list(failure.clients)}: `}
          <Why of={failure.error} />{' '}
          <button type="button" className="link" onClick={() => sections.forEach((it) => it.failure?.retry())}>
            {t('search.retry')}
          </button>
        </p>
      )}
      <SearchStatus sections={sections} empty={empty && !failure && !sections.some((it) => it.loadMore)} searchesText />
    </>
  );
}
