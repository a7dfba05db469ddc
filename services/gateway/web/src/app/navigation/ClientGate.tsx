import { Link, Navigate, Outlet, useMatches, useParams } from '@tanstack/react-router';
import { lazy, type ReactNode } from 'react';

import type { MessageId } from '../../i18n/languages';
import { wording } from '../../i18n/server/wording';
import { ServerWording, useText } from '../../i18n/text';
import { ALL_CLIENTS, useClient } from '../client';
import { Missing } from '../routes/Missing';
import { useMay, useSession } from '../session';
import { useTitle } from '../title';
import { addressOf, type Address } from './places';
import { usePlace } from './usePlace';

const ClientReports = lazy(() => import('../../pages/client/reports/ClientReports'));

/** The open page. If it shows one client and none is chosen, the question which one takes its place. */
export function ClientGate(): ReactNode {
  const { group, page, query, route } = usePlace();
  const { company } = useParams({ strict: false });
  const path = useMatches({ select: (matches) => matches.at(-1)?.pathname ?? '' });
  const client = useClient();
  const { companies } = useSession();
  const known = companies.some((it) => it.companyId === query.client);
  // The page would be empty under "All clients". The audit log outlives a client.
  if (page?.client && !company && query.client && !known && page.to !== '/setup/audit') {
    return <UnknownClient title={page.name} unfiltered={addressOf(path, undefined, query)} />;
  }
  const missing = company ? company === ALL_CLIENTS : page?.client === 'required' && !client;
  if (!page && missing) return <Missing />;
  const ofAll = page?.client === 'optional' && !client && companies.length > 1 && missing && route === page.to;
  if (ofAll && group?.name === 'nav.reports') return <ClientReports overview={page.to === '/$company'} />;
  if (!page || !missing || ofAll) {
    return (
      <ServerWording value={wording}>
        <Outlet />
      </ServerWording>
    );
  }
  const address = (id: string) => addressOf(company ? path.replace(ALL_CLIENTS, '$company') : path, id, query);
  return client ? <Navigate {...address(client)} replace /> : <Question title={page.name} address={address} />;
}

function Question({ title, address }: { title: MessageId; address: (client: string) => Address }): ReactNode {
  const t = useText();
  const [clients, configures] = [useSession().companies, useMay('configure')];
  useTitle(t(title));
  return (
    <main id="main" className="page">
      <h1>{t(title)}</h1>
      <p className="lead">{t(clients.length > 0 ? 'shell.whichClient' : 'shell.noClients')}</p>
      <div className="client-choice">
        {clients.map((it) => (
          <Link key={it.companyId} {...address(it.companyId)}>
            {it.companyName}
          </Link>
        ))}
        {clients.length === 0 && configures && <Link to="/setup/clients">{t('setup.client.add')}</Link>}
      </div>
    </main>
  );
}

function UnknownClient({ title, unfiltered }: { title: MessageId; unfiltered: Address }): ReactNode {
  const t = useText();
  useTitle(t(title));
  return (
    <main id="main" className="page">
      <h1>{t(title)}</h1>
      <p className="lead">
        {t('shell.unknownClient')} <Link {...unfiltered}>{t('shell.dropClient')}</Link>
      </p>
    </main>
  );
}
