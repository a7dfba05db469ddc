import { useLinkProps, useNavigate } from '@tanstack/react-router';
import { Fragment, lazy, Suspense, useEffect, useState, type MouseEvent, type ReactNode } from 'react';

import { useFormats, useText } from '../../i18n/text';
import { useSession } from '../session';
import { Account } from './Account';
import { CaseBadge } from './CaseBadge';
import { FIND_ID } from './Find';
import { CASES, type Group } from './groups';
import { useNavigationKeys } from './keys';
import { NavigationIcon } from './NavigationIcon';
import { NewsBadge } from './NewsBadge';
import { PageShortcuts } from './PageShortcuts';
import { VIEW_PAGES, type Address } from './places';
import { useSetupIndex } from './setupIndex';
import { usePlace } from './usePlace';

const CaseLists = lazy(() => import('../../pages/cases/CaseLists'));
const SavedViews = lazy(() => import('./views/SavedViews'));

/** The rail of groups, and the column of the open group's pages. On a narrow screen both are one menu. */
export function Navigation(): ReactNode {
  const t = useText();
  const navigate = useNavigate();
  const { groups, group, page, route, linkTo } = usePlace();
  const [folded, toggle] = useFolding(page?.folds ? page.to : undefined);
  const [menuOpen, setMenuOpen] = useMenu();
  useNavigationKeys((command) => {
    if (command === 'search') document.querySelector<HTMLInputElement>(`#${FIND_ID}`)?.select();
    if (command === 'fold') toggle();
    const target = typeof command === 'number' && groups[command];
    if (target) void navigate(linkTo(target.pages[0]));
  });
  const press = (pressed: Group, event: MouseEvent) => {
    if (pressed.flat) return setMenuOpen(false);
    if (pressed !== group || event.ctrlKey || event.metaKey || !(folded || page?.folds)) return;
    event.preventDefault();
    toggle();
  };
  return (
    <>
      <button
        type="button"
        className="bare navigation-button"
        aria-label={t('shell.menu')}
        aria-expanded={menuOpen}
        onClick={() => setMenuOpen(!menuOpen)}
      >
        <NavigationIcon of="menu" />
      </button>
      <div className={menuOpen ? 'navigation menu-open' : 'navigation'}>
        <nav className="groups" aria-label={t('shell.main')}>
          {groups.map((it) => (
            <Entry
              key={it.name}
              address={linkTo(it.pages[0])}
              current={it === group && (it.flat ? 'page' : 'true')}
              onClick={(event) => press(it, event)}
            >
              <NavigationIcon of={it.icon} />
              {t(it.name)}
              {it.pages.includes(CASES) && <CaseBadge />}
              {it.name === 'nav.knowledge' && <NewsBadge />}
            </Entry>
          ))}
          <Account />
        </nav>
        {group && !group.flat && (menuOpen || !folded) && (
          <Column key={group.name} of={group} fold={toggle} chosen={() => setMenuOpen(false)} />
        )}
      </div>
      <PageShortcuts route={route} />
    </>
  );
}

function Column({ of, fold, chosen }: { of: Group; fold: () => void; chosen: () => void }): ReactNode {
  const t = useText();
  const { number } = useFormats();
  const { page, linkTo } = usePlace();
  const counts = useSetupIndex()?.counts;
  // An API key has no views.
  const person = Boolean(useSession().expiresAtMs);
  const saved = VIEW_PAGES.find(({ to }) => of.pages.some((it) => it.to === to));
  const foldAndFocus = () => {
    document.querySelector<HTMLElement>('.groups [aria-current]')?.focus();
    fold();
  };
  return (
    <nav className="group-pages" aria-label={t(of.name)}>
      <div>
        <b>{t(of.name)}</b>
        <button type="button" className="bare" aria-label={t('shell.fold')} onClick={foldAndFocus}>
          <NavigationIcon of="fold" />
        </button>
      </div>
      {of.pages.map((it) => {
        if (it === CASES && it === page) {
          return (
            <Suspense key={it.to}>
              {of.pages.length > 1 && <p className="small quiet">{t(it.name)}</p>}
              <CaseLists chosen={chosen} />
            </Suspense>
          );
        }
        const count = counts?.[it.to];
        return (
          <Fragment key={it.to}>
            {it.heading && <p className="small quiet">{t(it.heading)}</p>}
            <Entry address={linkTo(it)} current={it.to === page?.to && 'page'} onClick={chosen}>
              <span className="cut">{t(it.name)}</span>
              {count !== undefined && <span className="small quiet">{number(count)}</span>}
              {it === CASES && <CaseBadge />}
              {it.name === 'nav.knowledge' && <NewsBadge />}
            </Entry>
          </Fragment>
        );
      })}
      <Suspense>{person && saved && <SavedViews {...saved} chosen={chosen} />}</Suspense>
    </nav>
  );
}

/** Scrolls a long column to an entry. `scrollIntoView` would also move the place where the Tab key starts. */
function reveal(entry: HTMLElement | null): void {
  const column = entry?.parentElement;
  if (!entry || !column) return;
  const top = entry.offsetTop - column.scrollTop;
  if (top < 0 || top + entry.offsetHeight > column.clientHeight) column.scrollBy(0, top - column.clientHeight / 2);
}

interface EntryProps {
  address: Address;
  current: 'page' | 'true' | false;
  onClick: (event: MouseEvent) => void;
  children: ReactNode;
}

/** The table says which link is current. The router would go by the start of the path. */
function Entry({ address, current, onClick, children }: EntryProps): ReactNode {
  return (
    <a
      {...useLinkProps({ ...address, onClick })}
      ref={current ? reveal : undefined}
      aria-current={current || undefined}
    >
      {children}
    </a>
  );
}

/** Whether the column is folded. The user's choice lasts until a page that folds it is entered or left. */
function useFolding(foldingPage: string | undefined): [boolean, () => void] {
  const usual = { foldingPage, folded: foldingPage !== undefined };
  const [state, setState] = useState(usual);
  if (state.foldingPage !== foldingPage) setState(usual);
  return [state.folded, () => setState({ foldingPage, folded: !state.folded })];
}

/** Whether the menu is open. Escape closes it, and so does a click or the focus in the page or the search. */
function useMenu(): [boolean, (open: boolean) => void] {
  const [open, setOpen] = useState(false);
  useEffect(() => {
    if (!open) return undefined;
    const listening = new AbortController();
    const options = { signal: listening.signal };
    const leave = ({ target }: Event) =>
      target instanceof Element && target.closest('.content, .find') && setOpen(false);
    for (const name of ['click', 'focusin']) window.addEventListener(name, leave, options);
    window.addEventListener('keydown', ({ key }) => key === 'Escape' && setOpen(false), options);
    return () => listening.abort();
  }, [open]);
  return [open, setOpen];
}
