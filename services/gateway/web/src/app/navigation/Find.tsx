import { useNavigate } from '@tanstack/react-router';
import { lazy, Suspense, useEffect, useRef, useState, type KeyboardEvent, type ReactNode } from 'react';

import { useText } from '../../i18n/text';
import { useClientFilter } from '../client';
import { useMay } from '../session';
import { NavigationIcon } from './NavigationIcon';
import { NUMBER_PAGE, usePageResults } from './useResults';

export const FIND_ID = 'find';

const SearchPane = lazy(() => import('./search/SearchPane').then((it) => ({ default: it.SearchPane })));

/** The header's search field. It keeps the focus, and selects among the pane's options by their ids. */
export function Find(): ReactNode {
  const t = useText();
  const navigate = useNavigate();
  const field = useRef<HTMLInputElement>(null);
  const [text, setText] = useState('');
  const [open, setOpen] = useOpenInHeader();
  const [selected, select] = useState<string>();
  const query = open ? text.trim() : '';
  const pages = usePageResults(query);
  const active = query && (selected ?? pages.find((it) => it.id !== NUMBER_PAGE)?.id);
  // A hit opens under its own client, which must not narrow the next search.
  const [client, [widened, widen]] = [useClientFilter(), useState(false)];
  const opened = () => {
    widen(widened || !client);
    close();
  };
  const search = (next: string) => {
    setText(next);
    setOpen(true);
    if (next.trim() !== query) select(undefined);
  };
  const close = () => {
    setOpen(false);
    field.current?.blur();
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const step = Number(event.key === 'ArrowDown') - Number(event.key === 'ArrowUp');
    if (event.nativeEvent.isComposing || !(step || event.key === 'Enter' || event.key === 'Escape')) return;
    event.preventDefault();
    const options = [...document.querySelectorAll<HTMLElement>('#found [role=option]')];
    const index = options.findIndex((it) => it.id === active);
    const page = pages.find((it) => it.id === active);
    if (event.key === 'Escape') {
      setText('');
      widen(false);
      close();
    } else if (!open) search(text);
    else if (step) {
      const next = options.at(Math.max(index + step, -1) % options.length);
      select(next?.id);
      next?.scrollIntoView({ block: 'nearest' });
    } else if (page) {
      // A fast typist does not wait for the pane's script.
      void navigate(page.address);
      close();
    } else options[index]?.click();
  };
  return (
    <div className="find" role="search" aria-label={t('find.label')}>
      <NavigationIcon of="search" />
      <input
        ref={field}
        id={FIND_ID}
        role="combobox"
        autoComplete="off"
        aria-autocomplete="list"
        aria-label={t('find.label')}
        aria-expanded={query !== ''}
        aria-controls="found"
        aria-activedescendant={active || undefined}
        placeholder={t(useMay('threads') ? 'find.hint' : 'find.label')}
        value={text}
        onChange={({ target }) => search(target.value)}
        onClick={() => search(text)}
        onKeyDown={onKeyDown}
      />
      <kbd aria-hidden="true">/</kbd>
      <Suspense>
        {query && <SearchPane {...{ query, pages, active, select, close, opened, widened, widen }} />}
      </Suspense>
    </div>
  );
}

/** A click or a key outside the header closes the pane. Closing on blur would move a button between press and release. */
function useOpenInHeader(): [boolean, (open: boolean) => void] {
  const [open, setOpen] = useState(false);
  useEffect(() => {
    if (!open) return undefined;
    const listening = new AbortController();
    const leave = (event: Event) =>
      event.composedPath().some((it) => it instanceof Element && it.matches('header.top')) || setOpen(false);
    // Not while capturing: a render before a checkbox's own handler undoes its click.
    for (const type of ['click', 'keyup']) window.addEventListener(type, leave, { signal: listening.signal });
    return () => listening.abort();
  }, [open]);
  return [open, setOpen];
}
