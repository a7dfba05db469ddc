import { useMutation } from '@tanstack/react-query';
import { useEffect, useRef, useState, type KeyboardEvent, type ReactNode } from 'react';

import type { Call } from '../../../api/desk/call';
import { useLanguageName, useText } from '../../../i18n/text';
import { Failed } from '../../../parts/Why';
import { Command, Control } from '../Command';
import { Icon } from '../Icon';
import { DockPane, type Dock } from './Dock';
import { languageChoices, type LanguageChoice } from './languageChoices';
import type { Line } from './line';

/** A longer list of languages has a search field. */
const UNSEARCHED_COUNT_MAX = 8;

/** The lines that the agent can call now. */
const linesOf = ({ call }: Line): Call['interpreterLines'] => (call && !call.consultation ? call.interpreterLines : []);

/** Calls the interpreter of the only language, or opens the list of languages. */
export function InterpreterButton({ of, dock }: { of: Line; dock: Dock }): ReactNode {
  const t = useText();
  const [first, second] = linesOf(of).flatMap(({ lineId, languages }) =>
    languages.map((language) => ({ lineId, language })),
  );
  if (!first) return null;
  const look = { title: t('interpreter.call'), shortcut: 'Alt+U' };
  if (second) return <Control {...look} {...dock.toggle('interpreter')} />;
  return <Command {...look} act={() => of.control.callInterpreter(first)} />;
}

export function InterpreterDock({ of, dock }: { of: Line; dock: Dock }): ReactNode {
  return dock.open === 'interpreter' && linesOf(of).length > 0 && <LanguagePicker of={of} close={dock.close} />;
}

/** The arrow keys move the focus, and `Enter` in the search field calls the first language found. */
function LanguagePicker({ of, close }: { of: Line; close: () => void }): ReactNode {
  const t = useText();
  const [search, setSearch] = useState('');
  const lines = linesOf(of);
  const choices = languageChoices(lines, useLanguageName(), search);
  const field = useRef<HTMLInputElement>(null);
  const list = useRef<HTMLUListElement>(null);
  useEffect(() => (field.current ?? list.current?.querySelector('button'))?.focus(), []);
  const calling = useMutation({ mutationFn: of.control.callInterpreter, onSuccess: close });
  const call = ({ lineId, language }: LanguageChoice) => calling.isPending || calling.mutate({ lineId, language });
  const onKey = (event: KeyboardEvent<HTMLElement>) => {
    if (event.nativeEvent.isComposing) return;
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    const stops: (HTMLElement | null)[] = [field.current, ...(list.current?.querySelectorAll('button') ?? [])];
    if (step) stops[stops.indexOf(event.currentTarget) + step]?.focus();
    else if (event.key === 'Enter' && event.currentTarget === field.current && search.trim() && choices[0])
      call(choices[0]);
    else return;
    event.preventDefault();
  };
  return (
    <DockPane title={t('interpreter.call')} close={close}>
      {lines.flatMap((it) => it.languages).length > UNSEARCHED_COUNT_MAX && (
        <input
          ref={field}
          type="search"
          aria-label={t('interpreter.search')}
          placeholder={t('interpreter.search')}
          value={search}
          onChange={({ target }) => setSearch(target.value)}
          onKeyDown={onKey}
        />
      )}
      <Failed of={calling} />
      <ul ref={list}>
        {choices.map((it, index) => (
          <li key={`${it.lineId} ${it.language}`} className={search.trim() && index === 0 ? 'active' : ''}>
            <button type="button" className="desk-row" onClick={() => call(it)} onKeyDown={onKey}>
              <Icon of="voice" />
              <span className="cut destination">{it.name.charAt(0).toUpperCase() + it.name.slice(1)}</span>
              {lines.length > 1 && <span className="cut small quiet">{it.lineName}</span>}
            </button>
          </li>
        ))}
      </ul>
      <p className="small quiet" role="status">
        {choices.length === 0 && t('transfer.nothing')}
        {search.trim() && <span className="unseen">{choices[0]?.name}</span>}
      </p>
      <p className="small quiet dock-help">{t('interpreter.help')}</p>
    </DockPane>
  );
}
