import './staff.css';

import { useEffect, type ReactNode } from 'react';

import type { MessageId } from '../../i18n/languages';
import { useText } from '../../i18n/text';
import { typing } from '../../parts/rowKeys';

type Shortcut = [keys: string, meaning: MessageId];

const OF_NAVIGATION: Shortcut[] = [
  ['/', 'find.label'],
  ['G, 1…0', 'shell.groupKey'],
  ['\\', 'shell.foldKey'],
];

/** A key by its position, as `Alt+T` or `Shift+Slash`, so that every keyboard layout has the same shortcuts. */
export function shortcutOf(event: Pick<KeyboardEvent, 'code' | 'altKey' | 'shiftKey' | 'ctrlKey' | 'metaKey'>): string {
  const held = [event.ctrlKey && 'Ctrl', event.metaKey && 'Meta', event.altKey && 'Alt', event.shiftKey && 'Shift'];
  return [...held.filter(Boolean), event.code.replace(/^(Key|Digit)/, '')].join('+');
}

/** Moves the focus to the next or the previous pane. */
function nextPane(step: number): void {
  const panes = [...document.querySelectorAll<HTMLElement>('.pane')];
  const pane = panes.at((panes.findIndex((it) => it.contains(document.activeElement)) + step) % panes.length);
  if (pane && !pane.hasAttribute('tabindex')) pane.tabIndex = -1;
  pane?.focus();
}

function activate(event: KeyboardEvent): void {
  if (event.repeat || event.defaultPrevented || document.querySelector('[role=dialog], :popover-open')) return;
  if (event.code === 'F6' && document.querySelector('.pane')) {
    event.preventDefault();
    return nextPane(event.shiftKey ? -1 : 1);
  }
  if (typing(event) && !event.altKey && event.code !== 'Escape') return;
  const target = document.querySelector<HTMLElement>(`[data-key="${shortcutOf(event)}"]:not(:disabled)`);
  if (!target) return;
  event.preventDefault();
  if (target.matches('input, textarea, [contenteditable]')) target.focus();
  else target.click();
}

/** Makes the shortcuts work. Several components of a page may ask for that. */
export function useShortcuts(): void {
  useEffect(() => {
    const listener = (event: KeyboardEvent) => activate(event);
    document.addEventListener('keydown', listener);
    return () => document.removeEventListener('keydown', listener);
  }, []);
}

/**
 * Makes the page's shortcuts work, and lists them. A shortcut activates the control whose `data-key` names it, so it is
 * available exactly when the control is.
 */
export function Shortcuts({ of }: { of: Shortcut[] }): ReactNode {
  const t = useText();
  useShortcuts();
  return (
    <>
      <button type="button" className="link small" popoverTarget="shortcuts" data-key="Shift+Slash">
        {t('shortcuts.title')}
      </button>
      <section id="shortcuts" popover="auto" className="shortcuts" aria-label={t('shortcuts.title')}>
        <h2>{t('shortcuts.title')}</h2>
        <dl className="pairs">
          {[...of, ...OF_NAVIGATION].map(([keys, meaning]) => (
            <div key={keys}>
              <dt>{t(meaning)}</dt>
              <dd>
                <kbd>{keys}</kbd>
              </dd>
            </div>
          ))}
        </dl>
      </section>
    </>
  );
}
