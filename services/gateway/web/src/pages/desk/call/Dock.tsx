import { useEffect, useRef, type MouseEvent, type ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { Icon } from '../Icon';
import { useTabState } from '../tabState';

export type DockKind = 'keypad' | 'transfer' | 'conference' | 'interpreter' | 'colleagues';

/** The pane on the right. It covers nothing, and closing it returns the focus to the control that opened it. */
export interface Dock {
  open: DockKind | undefined;
  close: () => void;
  /** The properties of the control that opens and closes one kind. */
  toggle: (kind: DockKind) => { pressed: boolean; onClick: (event: MouseEvent<HTMLElement>) => void };
}

/** `owner` names the work that the dock belongs to, so that it is closed for the next. */
export function useDock(owner: string): Dock {
  const [state, setState] = useTabState<{ owner?: string; kind?: DockKind }>('dock', {});
  const opener = useRef<HTMLElement>(null);
  const open = state.owner === owner ? state.kind : undefined;
  const close = () => {
    setState({});
    opener.current?.focus();
  };
  const toggle: Dock['toggle'] = (kind) => ({
    pressed: open === kind,
    onClick: (event) => {
      opener.current = event.currentTarget;
      if (open === kind) close();
      else setState({ owner, kind });
    },
  });
  return { open, close, toggle };
}

/** The frame of a docked pane. Its first field gets the focus. */
export function DockPane({
  title,
  close,
  children,
}: {
  title: string;
  close: () => void;
  children: ReactNode;
}): ReactNode {
  const t = useText();
  const pane = useRef<HTMLElement>(null);
  useEffect(() => pane.current?.querySelector('input')?.focus(), []);
  return (
    <section ref={pane} className="pane dock" aria-label={title}>
      <div className="spread">
        <h2>{title}</h2>
        <button type="button" className="bare" aria-label={t('panel.close')} data-key="Escape" onClick={close}>
          <Icon of="close" />
        </button>
      </div>
      {children}
    </section>
  );
}
