import { useNavigate } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { useText } from '../../i18n/text';
import { useClientFilter } from '../client';
import { roleOf, useSession } from '../session';
import { NavigationIcon } from './NavigationIcon';
import { withClient } from './places';
import { usePlace } from './usePlace';

/** The header's choice of a client. Agents have none, because their pages show all of their work. */
export function ClientFilter(): ReactNode {
  const t = useText();
  const navigate = useNavigate();
  const [who, client] = [useSession(), useClientFilter()];
  const clients = who.companies;
  const { page, route, query } = usePlace();
  if (roleOf(who) === 'agent' || !clients[0]) return null;
  if (clients.length === 1) {
    return (
      <div className="client-filter">
        <span className="two-lines">{t('shell.for', { company: clients[0].companyName })}</span>
      </div>
    );
  }
  const name = clients.find((it) => it.companyId === client)?.companyName ?? t('shell.clients');
  const state = !client ? 'all' : page?.client ? 'applied' : 'ignored';
  return (
    <div className="client-filter" data-state={state} title={state === 'ignored' ? t('shell.unfiltered') : name}>
      {/* A select cannot show a name on two lines, so it lies transparent over this one. */}
      <span className="two-lines" aria-hidden="true" data-name={name} />
      <NavigationIcon of="down" />
      <select
        aria-label={t('shell.client')}
        value={client ?? ''}
        onChange={({ target }) => void navigate(withClient(page, route, query, target.value || undefined))}
      >
        <option value="">{t('shell.clients')}</option>
        {clients.map((it) => (
          <option key={it.companyId} value={it.companyId}>
            {it.companyName}
          </option>
        ))}
      </select>
    </div>
  );
}
