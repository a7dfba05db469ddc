import { useNavigate } from '@tanstack/react-router';
import { useEffect, useRef, type ReactNode } from 'react';

import type { ListSupply } from '../../../api/campaigns/steering';
import { useText } from '../../../i18n/text';

export function useClosePanel(): () => void {
  const navigate = useNavigate();
  return () => void navigate({ to: '.', search: {}, resetScroll: false });
}

/** The panel beside the lists. It takes the focus, which also brings it into view on a narrow screen, and gives it back. */
export function ListPanel({
  action,
  list,
  children,
}: {
  action: string;
  list: ListSupply;
  children: ReactNode;
}): ReactNode {
  const t = useText();
  const close = useClosePanel();
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => {
    const opener = document.activeElement;
    heading.current?.focus();
    return () => {
      if (opener instanceof HTMLElement && document.activeElement === document.body) opener.focus();
    };
  }, []);
  const title = `${action}: ${list.title || t('campaign.lists.untitled')}`;
  return (
    // oxlint-disable-next-line jsx-a11y/no-noninteractive-element-interactions -- Escape bubbles up from the panel's controls
    <aside
      className="campaign-aside list-panel"
      aria-label={title}
      onKeyDown={({ key }) => key === 'Escape' && close()}
    >
      <section>
        <div className="heading">
          <h2 ref={heading} tabIndex={-1} className="token">
            {title}
          </h2>
          <button type="button" className="bare" aria-label={t('panel.close')} onClick={close}>
            ×
          </button>
        </div>
        {children}
      </section>
    </aside>
  );
}
