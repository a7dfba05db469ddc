import { Link, useNavigate } from '@tanstack/react-router';
import { useRef, useState, type KeyboardEvent, type ReactNode } from 'react';

import { useText } from '../../i18n/text';
import { NavigationIcon } from './NavigationIcon';
import { useResults } from './useResults';

export const FIND_ID = 'find';

/** The header's search field with its results. */
export function Find(): ReactNode {
  const t = useText();
  const navigate = useNavigate();
  const field = useRef<HTMLInputElement>(null);
  const [{ text, active }, setState] = useState({ text: '', active: 0 });
  const [focused, setFocused] = useState(false);
  const query = focused ? text.trim() : '';
  const { scope, results } = useResults(query);
  const chosen = results[active];
  const close = () => {
    setState({ text: '', active: 0 });
    field.current?.blur();
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const step = Number(event.key === 'ArrowDown') - Number(event.key === 'ArrowUp');
    if (event.nativeEvent.isComposing) return;
    if (step && results.length > 0) {
      const next = (active + step + results.length) % results.length;
      setState({ text, active: next });
      document.getElementById(`found-${next}`)?.scrollIntoView({ block: 'nearest' });
    } else if (event.key === 'Enter' && chosen) {
      void navigate(chosen.address);
      close();
    } else if (event.key === 'Escape') close();
    else return;
    event.preventDefault();
  };
  return (
    <div className="find" role="search" aria-label={t('find.label')}>
      <NavigationIcon of="search" />
      <input
        ref={field}
        id={FIND_ID}
        role="combobox"
        autoComplete="off"
        aria-label={t('find.label')}
        aria-expanded={results.length > 0}
        aria-controls="found"
        aria-activedescendant={chosen && `found-${active}`}
        placeholder={t('find.hint', { scope })}
        value={text}
        onChange={({ target }) => setState({ text: target.value, active: 0 })}
        onKeyDown={onKeyDown}
        onFocus={() => setFocused(true)}
        onBlur={() => setFocused(false)}
      />
      <kbd aria-hidden="true">/</kbd>
      {results.length > 0 && (
        // The field keeps the focus, or the list would close before the click.
        <div
          id="found"
          className="find-results"
          role="listbox"
          tabIndex={-1}
          aria-label={t('find.results')}
          onMouseDown={(event) => event.preventDefault()}
        >
          {results.map(({ title, detail, address }, index) => (
            <Link
              key={JSON.stringify(address)}
              {...address}
              id={`found-${index}`}
              role="option"
              tabIndex={-1}
              aria-selected={index === active}
              onClick={close}
            >
              {title} <span className="small quiet">{detail}</span>
            </Link>
          ))}
        </div>
      )}
      {query && results.length === 0 && (
        <p className="find-results quiet" role="status">
          {t('find.none', { scope })}
        </p>
      )}
    </div>
  );
}
