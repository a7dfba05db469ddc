import '../staff/staff.css';
import './cases.css';

import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { useNavigate, useSearch } from '@tanstack/react-router';
import { lazy, Suspense, useEffect, useRef, useState, type FormEvent, type ReactNode } from 'react';

import { caseCountsQuery } from '../../api/desk/caseCounts';
import { casesQuery, type CaseRow } from '../../api/desk/cases';
import { useNames } from '../../api/names';
import { Missing } from '../../app/routes/Missing';
import { may, useSession } from '../../app/session';
import { useTitle } from '../../app/title';
import { sortedByName } from '../../format/text';
import { useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { useRowKeys } from '../../parts/rowKeys';
import { CasePane } from './CasePane';
import { CaseRows } from './CaseRows';
import { NewMail } from './NewMail';
import { useCaseClient } from './useCaseClient';
import { caseView, listLinks } from './views';

const CaseHits = lazy(() => import('./search/CaseHits').then((it) => ({ default: it.CaseHits })));

/** One list of cases, and the thread that is chosen in it. */
export function Cases(): ReactNode {
  const who = useSession();
  return who.agentId && may(who, 'handle') ? <AgentCases agentId={who.agentId} /> : <Missing />;
}

function AgentCases({ agentId }: { agentId: string }): ReactNode {
  const t = useText();
  const { view: viewName, tag, thread } = useSearch({ from: '/cases' });
  const { name, list, ownership } = caseView(viewName);
  // The words are personal data, so they stay out of the address.
  const [text, setText] = useState('');
  useEffect(() => {
    const endSearch = () => setText('');
    listLinks.addEventListener('chosen', endSearch);
    return () => listLinks.removeEventListener('chosen', endSearch);
  }, []);
  const query = text.trim();
  const title = t(query ? 'find.results' : `cases.view.${name}`);
  useTitle(`${title} · ${t('nav.cases')}`);
  const read = useInfiniteQuery(casesQuery(agentId, { list, ownership, companyId: useCaseClient(), tag }));
  // A case that changes its place between two requests can be on two pages.
  const rows = new Map(read.data?.pages.flatMap((page) => page.rows.map((it) => [it.threadId, it])));
  const element = useRef<HTMLElement>(null);
  useRowKeys(element);
  return (
    <main id="main" className={thread ? 'workplace cases chosen' : 'workplace cases'}>
      <section ref={element} className="pane case-list" aria-label={title}>
        <header className="heading">
          <h1>{title}</h1>
          <NewMail agentId={agentId} />
        </header>
        <input
          type="search"
          className="case-search"
          autoComplete="off"
          aria-label={t('cases.search')}
          placeholder={t('cases.search')}
          value={text}
          onChange={({ target }) => setText(target.value)}
        />
        <Filters agentId={agentId} rows={[...rows.values()]} searching={query !== ''} />
        {query ? (
          <Search agentId={agentId} query={query} chosen={thread} />
        ) : (
          <>
            <Late of={read} />
            {read.data && rows.size === 0 && <p className="quiet">{t(tag ? 'cases.noneTagged' : 'cases.none')}</p>}
            <CaseRows of={[...rows.values()]} agentId={agentId} chosen={thread} />
            {read.hasNextPage && (
              <button
                type="button"
                onClick={() => void read.fetchNextPage({ cancelRefetch: !read.isFetchingNextPage })}
              >
                {t('cases.more')}
              </button>
            )}
          </>
        )}
      </section>
      {thread ? (
        <CasePane key={thread} agentId={agentId} threadId={thread} row={rows.get(thread)} />
      ) : (
        <p className="pane quiet case-pane">{(query || rows.size > 0) && t('cases.choose')}</p>
      )}
    </main>
  );
}

function Search(props: { agentId: string; query: string; chosen: string | undefined }): ReactNode {
  const client = useCaseClient();
  const read = useQuery(caseCountsQuery(props.agentId));
  if (!read.data) return <Late of={read} />;
  const clients = read.data.companies.filter((it) => !client || it.companyId === client);
  return (
    <Suspense>
      <CaseHits key={`${client} ${props.query}`} {...props} clients={clients} />
    </Suspense>
  );
}

function Filters({ agentId, rows, searching }: { agentId: string; rows: CaseRow[]; searching: boolean }): ReactNode {
  const t = useText();
  const [nameOf, inHeader] = [useNames(), useSession().companies.length > 0];
  const { of, tag = '' } = useSearch({ from: '/cases' });
  const companies = useQuery(caseCountsQuery(agentId)).data?.companies ?? [];
  const name = (id: string) => companies.find((it) => it.companyId === id)?.companyName ?? nameOf(id);
  const clients = new Set([...companies, ...rows].map((it) => it.companyId).concat(of ?? []));
  const navigate = useNavigate({ from: '/cases' });
  const filter = (values: { tag?: string; of?: string }) =>
    void navigate({ search: (search) => ({ ...search, ...values }) });
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    filter({ tag: String(new FormData(event.currentTarget).get('tag')).trim() || undefined });
  };
  // The field keeps the focus when the address changes its value.
  const showTag = (field: HTMLInputElement | null) => {
    if (field && field.dataset.shown !== tag) field.value = field.dataset.shown = tag;
  };
  return (
    <form className="case-filters" onSubmit={submit}>
      {(of || (!inHeader && clients.size > 1)) && (
        <select
          aria-label={t('shell.client')}
          value={of ?? ''}
          onChange={({ target }) => filter({ of: target.value || undefined })}
        >
          <option value="">{t('shell.clients')}</option>
          {sortedByName([...clients], name).map((it) => (
            <option key={it} value={it}>
              {name(it)}
            </option>
          ))}
        </select>
      )}
      <input
        ref={showTag}
        type="search"
        name="tag"
        hidden={searching}
        maxLength={40}
        autoComplete="off"
        aria-label={t('cases.tagFilter')}
        placeholder={t('cases.tag')}
        onChange={({ target }) => !target.value && filter({ tag: undefined })}
      />
    </form>
  );
}
