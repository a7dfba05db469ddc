import './search.css';

import { Link } from '@tanstack/react-router';
import { lazy, Suspense, useLayoutEffect, useState, type ReactNode } from 'react';

import { useFormats, useText } from '../../../i18n/text';
import { Why } from '../../../parts/Why';
import { wordsOfQuery } from '../../../report/speech/Highlighted';
import { useClientFilter } from '../../client';
import { useMay, useSession } from '../../session';
import type { Client } from '../../useEachClient';
import { usePlace } from '../usePlace';
import { NUMBER_PAGE } from '../useResults';
import { PREVIEW_COUNT, shownHits, type Hit, type Kind, type Section } from './hits';
import { HitText, refusalOf, SearchStatus } from './HitText';
import { useNameSections } from './useNameSections';
import { useServerSections } from './useServerSections';

const SetupIndex = lazy(() =>
  import('../../../pages/admin/NavigationIndex').then((it) => ({ default: it.StandaloneIndex })),
);

const MORE_COUNT = 20;

interface Props {
  query: string;
  pages: Hit[];
  /** The id of the selected option: undefined before the first selection, and empty after that option has gone. */
  active: string | undefined;
  select: (id: string | undefined) => void;
  close: () => void;
  /** A hit was opened. */
  opened: () => void;
  /** Whether all clients are searched although one is chosen. */
  widened: boolean;
  widen: (widened: boolean) => void;
}

/** The results of the header's search, by kind. */
export function SearchPane(props: Props): ReactNode {
  const t = useText();
  const [client, configures, { route }] = [useClientFilter(), useMay('configure'), usePlace()];
  const { companies } = useSession();
  const refusal = refusalOf(props.query);
  const query = refusal ? '' : props.query;
  const chosen = companies.find((it) => it.companyId === client);
  const clients = chosen && !props.widened ? [chosen] : companies;
  const named = useNameSections(query, clients);
  return (
    // The field keeps the focus, so that the keys still work after a click.
    <div className="search-pane" role="presentation" onMouseDown={(event) => event.preventDefault()}>
      <div className="search-head">
        <h2>{t('find.results')}</h2>
        <span className="small quiet brief">
          {companies.length > 1 && (
            <label className="choice">
              {chosen && (
                <input type="checkbox" checked={props.widened} onChange={({ target }) => props.widen(target.checked)} />
              )}
              {t('search.all')}
            </label>
          )}
        </span>
        <button type="button" className="link small" onClick={props.close}>
          {t('panel.close')}
        </button>
      </div>
      {refusal && <p role="alert">{t(refusal)}</p>}
      <Results key={`${props.widened || client} ${query}`} clients={clients} {...props} query={query} named={named} />
      <p className="search-keys small quiet">{t('search.keys')}</p>
      <Suspense>{configures && !route.startsWith('/setup') && <SetupIndex />}</Suspense>
    </div>
  );
}

function Results(props: Props & { named: Section[]; clients: Client[] }): ReactNode {
  const { query, pages, named, clients, active, select, opened } = props;
  const t = useText();
  const { list } = useFormats();
  const [searchesText, severalClients] = [useMay('threads'), useSession().companies.length > 1];
  const [expanded, setExpanded] = useState<{ kind: Kind; count: number }>();
  const all = [...useServerSections(query, clients), ...named];
  all.splice(pages[0]?.id === NUMBER_PAGE ? all.length : 0, 0, { kind: 'pages', hits: pages });
  const sections = all.filter((it) => !expanded || it.kind === expanded.kind);
  const listed = sections.filter((it) => it.hits.length > 0 || it.failure || it.loadMore);
  const first = sections.find((it) => it.pending || it.hits.length > 0);
  useLayoutEffect(() => {
    // The top hit is selected only once no answer can come before it.
    if (active === undefined && !first?.pending) select(first?.hits[0]?.id);
    else if (active && !document.getElementById(active)) select('');
  });
  const option = (id: string) => ({ id, role: 'option', tabIndex: -1, 'aria-selected': id === active });
  const group = (section: Section) => {
    const { kind, hits, failure, loadMore } = section;
    const shown = shownHits(section, expanded?.count ?? PREVIEW_COUNT, active);
    const more = () => {
      const count = shown.length + MORE_COUNT;
      setExpanded({ kind, count });
      select(shown.at(-1)?.id);
      if (count > (section.orderedCount ?? 0)) loadMore?.();
    };
    return (
      <div key={kind} role="group" aria-labelledby={`found-${kind}`}>
        <p id={`found-${kind}`} role="presentation" className="small quiet">
          {t('search.kind', { kind })}
        </p>
        {shown.map((it) => (
          <Link
            key={it.id}
            {...it.address}
            {...option(it.id)}
            preload={false}
            onClick={(event) => event.ctrlKey || event.metaKey || opened()}
          >
            <HitText of={it} words={wordsOfQuery(query)} severalClients={severalClients} />
          </Link>
        ))}
        {failure && (
          <button type="button" {...option(`retry-${kind}`)} onClick={failure.retry}>
            <span className="missed">
              {t('search.failed', { kind })}
              {failure.clients.length > 0 && `: ${list(failure.clients)}`}.
            </span>{' '}
            {t('search.retry')}{' '}
            <span className="quiet two-lines">
              <Why of={failure.error} />
            </span>
          </button>
        )}
        {(loadMore || shown.length < hits.length) && (
          <button type="button" {...option(`more-${kind}`)} onClick={more}>
            {t(hits.length > 0 ? 'search.more' : 'search.older')}
          </button>
        )}
      </div>
    );
  };
  return (
    <>
      <div id="found" role="listbox" tabIndex={-1} aria-label={t('find.results')}>
        {expanded && (
          <button type="button" {...option('all-kinds')} onClick={() => setExpanded(undefined)}>
            {t('search.back')}
          </button>
        )}
        {listed.map(group)}
      </div>
      {query && <SearchStatus sections={sections} empty={listed.length === 0} searchesText={searchesText} />}
    </>
  );
}
