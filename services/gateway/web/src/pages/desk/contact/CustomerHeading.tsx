import type { ReactNode } from 'react';

import type { AtDesk } from '../../../api/desk/desk';
import { useText } from '../../../i18n/text';

/** The customer's name, and the links to the client's CRM and to the contact in another system. */
export function CustomerHeading({ of, title }: { of: AtDesk | undefined; title: string }): ReactNode {
  const t = useText();
  const links = [
    [t('desk.openCrm'), of?.screenPopUrl],
    [t('desk.openLink'), of?.contact?.about?.link],
  ].filter(([, url = '']) => /^https?:\/\//.test(url));
  return (
    <div className="spread">
      <h2 dir="auto">{title}</h2>
      {links.map(([label, url]) => (
        <a key={label} href={url} target="_blank" rel="noreferrer">
          {label}
        </a>
      ))}
    </div>
  );
}
