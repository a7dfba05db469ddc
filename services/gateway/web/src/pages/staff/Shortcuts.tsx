import { useEffect, type ReactNode } from 'react';

import type { MessageId } from '../../i18n/languages';
import { useText } from '../../i18n/text';
import { typing } from '../../parts/rowKeys';

/** A key by its position, as `Alt+T` or `Shift+Slash`, so that every keyboard layout has the same shortcuts. */
export function shortcutOf(event: Pick<KeyboardEvent, 'code' | 'altKey' | 'shiftKey' | 'ctrlKey' | 'metaKey'>): string {
  const held = [event.ctrlKey && 'Ctrl', event.metaKey && 'Meta', event.altKey && 'Alt', event.shiftKey && 'Shift'];
  return [...held.filter(Boolean), event.code.replace(/^(Key|Digit)/, '')].join('+');
}

function activate(event: KeyboardEvent): void {
  if (event.repeat || document.querySelector('[role=dialog], :popover-open')) return;
  if (typing(event) && !event.altKey && event.code !== 'Escape') return;
  const target = document.querySelector<HTMLElement>(`[data-key="${shortcutOf(event)}"]:not(:disabled)`);
  if (!target) return;
  event.preventDefault();
  if (target.matches('input, textarea')) target.focus();
  else target.click();
}

/**
 * Makes the page's shortcuts work, and lists them. A shortcut activates the control whose `data-key` names it, so it is
 * available exactly when the control is.
 */
export function Shortcuts({ of }: { of: [keys: string, meaning: MessageId][] }): ReactNode {
  const t = useText();
  useEffect(() => {
    document.addEventListener('keydown', activate);
    return () => document.removeEventListener('keydown', activate);
  }, []);
  return (
    <>
      <button type="button" className="link small" popoverTarget="shortcuts" data-key="Shift+Slash">
        {t('shortcuts.title')}
      </button>
      <section id="shortcuts" popover="auto" className="shortcuts" aria-label={t('shortcuts.title')}>
        <h2>{t('shortcuts.title')}</h2>
        <dl className="pairs">
          {of.map(([keys, meaning]) => (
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
