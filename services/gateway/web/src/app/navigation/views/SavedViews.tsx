import './views.css';

import { useQuery } from '@tanstack/react-query';
import { useLinkProps } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { sortedByName } from '../../../format/text';
import { useText } from '../../../i18n/text';
import { useClient } from '../../client';
import { useSession } from '../../session';
import { usePlace } from '../usePlace';
import { ViewDialog } from './ViewDialog';
import { addressOfView, storedQuery, viewsQuery, type View } from './views';

/** The saved views of the page at the route `to`, below the pages of the column. */
export default function SavedViews({ page, to, chosen }: { page: string; to: string; chosen: () => void }): ReactNode {
  const t = useText();
  const { route, query } = usePlace();
  const companyId = useClient();
  const read = useQuery(viewsQuery);
  const views = sortedByName(read.data?.filter((it) => it.page === page) ?? [], (it) => it.title);
  const open = route === to ? { companyId, query: storedQuery(query) } : undefined;
  const current = (it: View) => it.query === open?.query && it.companyId === companyId && !query.caller;
  const list = (title: string, of: View[]) =>
    of.length > 0 && (
      <>
        <p className="small quiet">{title}</p>
        <ul aria-label={title}>
          {of.map((it) => (
            <li key={it.viewId}>
              <ViewLink view={it} to={to} current={current(it)} chosen={chosen} />
              {it.editable && <ViewDialog page={page} view={it} open={open} />}
            </li>
          ))}
        </ul>
      </>
    );
  const [own, shared] = [views.filter((it) => !it.shared), views.filter((it) => it.shared)];
  return (
    <section className="saved-views">
      {list(t('views.own'), own)}
      {list(t('views.shared'), shared)}
      {read.isLoadingError && <p className="small quiet">{t('views.failed')}</p>}
      {open && <ViewDialog page={page} open={open} />}
    </section>
  );
}

function ViewLink(props: { view: View; to: string; current: boolean; chosen: () => void }): ReactNode {
  const { view, to, current, chosen } = props;
  const { companies } = useSession();
  const client = companies.length > 1 && companies.find((it) => it.companyId === view.companyId)?.companyName;
  const link = useLinkProps({ ...addressOfView(to, view), onClick: chosen });
  return (
    <a {...link} aria-current={current || undefined} title={client ? `${view.title} · ${client}` : view.title}>
      <span className="two-lines">{view.title}</span>
      {client && <span className="two-lines small quiet">{client}</span>}
    </a>
  );
}
