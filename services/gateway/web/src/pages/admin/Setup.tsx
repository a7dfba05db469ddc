import '../staff/staff.css';
import './flows/flows.css';
import './setup.css';

import { Link, Outlet, useLocation } from '@tanstack/react-router';
import { useEffect, useState, type ReactNode } from 'react';

import { phone } from '../../format/names';
import type { MessageId } from '../../i18n/languages';
import { useFormats, useText } from '../../i18n/text';
import { Shortcuts } from '../staff/Shortcuts';
import { SetupProvider, useSetup } from './changes/context';
import { idOf, partsOf, titleOf, type Kind } from './changes/edits';
import { Review } from './changes/Review';
import { SECTIONS, useWords } from './changes/words';

const FOUND_COUNT_MAX = 20;

/** A section, its name, and the kind or the operator's key that it counts. */
type Entry = [section: string, name: MessageId, counted?: Kind | 'not_ready_reasons' | 'trunks'];

const GROUPS: [MessageId, Entry[]][] = [
  [
    'setup.nav.people',
    [
      ['agents', 'setup.nav.agents', 'agent'],
      ['teams', 'setup.nav.teams', 'team'],
      ['skills', 'setup.nav.skills', 'skill'],
      ['breaks', 'setup.nav.breaks', 'not_ready_reasons'],
      ['access', 'nav.keys', 'person'],
    ],
  ],
  [
    'setup.nav.routing',
    [
      ['queues', 'setup.nav.queues', 'queue'],
      ['numbers', 'setup.nav.numbers', 'number'],
      ['flows', 'setup.nav.flows', 'flow'],
      ['inboxes', 'setup.nav.inboxes', 'inbox'],
      ['hours', 'setup.nav.hours', 'calendar'],
      ['prompts', 'setup.nav.prompts', 'prompt'],
      ['trunks', 'setup.nav.trunks', 'trunks'],
      ['blocklist', 'setup.nav.blocklist', 'blocklist_entry'],
      ['campaigns', 'nav.campaigns'],
      ['rules', 'campaign.rules.title'],
    ],
  ],
  [
    'setup.nav.clients',
    [
      ['clients', 'setup.nav.clients', 'company'],
      ['contracts', 'setup.nav.contracts', 'contract'],
      ['scripts', 'setup.nav.scripts', 'script'],
      ['replies', 'setup.nav.replies', 'canned_reply'],
      ['integrations', 'setup.nav.integrations'],
    ],
  ],
  [
    'setup.nav.centre',
    [
      ['settings', 'setup.nav.settings'],
      ['revisions', 'setup.nav.revisions'],
      ['document', 'setup.nav.document'],
      ['privacy', 'privacy.title'],
      ['audit', 'nav.audit'],
    ],
  ],
];

/** The frame of the set-up: its sections, and the change set that they share. */
export function Setup(): ReactNode {
  return (
    <SetupProvider>
      <div className="workplace setup">
        <Sections />
        <Outlet />
        <Drawer />
      </div>
    </SetupProvider>
  );
}

function Sections(): ReactNode {
  const t = useText();
  const { number } = useFormats();
  const { items, revision } = useSetup();
  const [query, setQuery] = useState('');
  const open = useLocation({ select: (it) => it.pathname.split('/')[2] });
  const count = (of: NonNullable<Entry[2]>) =>
    of === 'trunks' || of === 'not_ready_reasons' ? partsOf(items('operator')[0]?.value[of]).length : items(of).length;
  const find = t('setup.find');
  return (
    <nav className="pane sections" aria-label={t('nav.configuration')}>
      <input
        type="search"
        aria-label={find}
        placeholder={find}
        value={query}
        onChange={({ target }) => setQuery(target.value)}
      />
      {query.trim() && <Found query={query.trim().toLowerCase()} done={() => setQuery('')} />}
      {!query.trim() &&
        GROUPS.map(([title, entries]) => (
          <div key={title}>
            <p className="small quiet">{t(title)}</p>
            {entries.map(([section, name, counted]) => (
              <Link
                key={section}
                to={`/setup/${section}` as '/setup/revisions'}
                className={section === open ? 'open' : ''}
              >
                {t(name)}
                <span className="small quiet">
                  {revision && (counted ? number(count(counted)) : section === 'revisions' && number(revision))}
                </span>
              </Link>
            ))}
          </div>
        ))}
      <Shortcuts
        of={[
          ['/', 'setup.keys.find'],
          ['N', 'setup.new'],
          ['Ctrl Enter', 'setup.keys.review'],
        ]}
      />
    </nav>
  );
}

function Found({ query, done }: { query: string; done: () => void }): ReactNode {
  const t = useText();
  const { items, name } = useSetup();
  const words = useWords();
  const kinds = (Object.keys(SECTIONS) as Kind[]).filter((it) => SECTIONS[it] !== 'access');
  const found = kinds.flatMap((kind) =>
    items(kind)
      .filter((it) => titleOf(it).toLowerCase().includes(query))
      .slice(0, FOUND_COUNT_MAX),
  );
  if (found.length === 0) return <p className="small quiet">{t('setup.noMatch')}</p>;
  return found.slice(0, FOUND_COUNT_MAX).map((it) => (
    <Link
      key={idOf(it)}
      className="found"
      to="/setup/$section"
      params={{ section: SECTIONS[it.kind] }}
      search={{ id: it.key }}
      onClick={done}
    >
      {phone(titleOf(it))}
      <span className="small quiet">{[words.kind(it.kind), name(it.companyId)].filter(Boolean).join(', ')}</span>
    </Link>
  ));
}

/** The review over pages that do not show it themselves. */
function Drawer(): ReactNode {
  const { reviewing, setReviewing } = useSetup();
  useEffect(() => {
    const open = (event: KeyboardEvent) => {
      if (event.code !== 'Enter' || !(event.ctrlKey || event.metaKey)) return;
      const shown = document.querySelector<HTMLElement>('.review h2');
      if (shown) shown.focus();
      else setReviewing(true);
    };
    document.addEventListener('keydown', open);
    return () => document.removeEventListener('keydown', open);
  }, [setReviewing]);
  useEffect(() => {
    if (reviewing) document.querySelector<HTMLElement>('.drawer h2')?.focus();
  }, [reviewing]);
  return reviewing && <Review close={() => setReviewing(false)} />;
}
