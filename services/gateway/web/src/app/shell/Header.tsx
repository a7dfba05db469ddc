import { Link, useNavigate, useParams } from '@tanstack/react-router';
import { lazy, Suspense, type ReactNode } from 'react';

import type { Session } from '../../api/session';
import { useText } from '../../i18n/text';
import { Account } from './Account';
import { Clock } from './Clock';
import { Languages } from './Preferences';
import { may, roleOf } from '../session';

// The first view does not wait for it.
const Find = lazy(() => import('./Find').then((it) => ({ default: it.Find })));

/** Which pages there are for the reader, and what all of them share. */
export function Header({ session }: { session: Session | undefined }): ReactNode {
  const t = useText();
  const { company } = useParams({ strict: false });
  const known = session?.companies.find((it) => it.companyId === company);
  const supervises = Boolean(session && may(session, 'supervise'));
  return (
    <header className={session && !known ? 'top few-tabs' : 'top'}>
      <div className="house">
        <Link to="/">{session?.operatorName || 'Trunkline'}</Link>
        {supervises || (session && session.companies.length > 1 && roleOf(session) !== 'agent') ? (
          <Companies companies={session?.companies ?? []} chosen={known?.companyId} all={supervises} />
        ) : (
          known && <span>{t('shell.for', { company: known.companyName })}</span>
        )}
      </div>
      <nav aria-label={t('shell.main')}>
        {/* With a client chosen, its pages have the room. */}
        {session &&
          staffPages(session)
            .slice(0, known ? 1 : undefined)
            .map(([to, name]) => (
              <Link key={to} to={to} activeOptions={{ includeSearch: false }}>
                {t(name)}
              </Link>
            ))}
        {session && roleOf(session) === 'agent' && (
          <Link to="/my-day" activeOptions={{ includeSearch: false }}>
            {t('nav.myDay')}
          </Link>
        )}
        {session && roleOf(session) === 'agent' && <Link to="/my-shifts">{t('nav.myShifts')}</Link>}
        {session && roleOf(session) === 'agent' && <Link to="/exams">{t('nav.exams')}</Link>}
        {session && roleOf(session) === 'agent' && (
          <Link to="/my-quality" activeOptions={{ includeSearch: false }}>
            {t('nav.myQuality')}
          </Link>
        )}
        {session && known && <ClientPages session={session} company={known.companyId} />}
      </nav>
      {known && (
        <Suspense>
          <Find company={known.companyId} />
        </Suspense>
      )}
      <Clock />
      <Languages />
      <Account session={session} />
    </header>
  );
}

/** The pages that are about no single client, with the feature that each needs. */
const STAFF_PAGES = [
  ['/floor', 'nav.floor', 'supervise'],
  ['/campaigns', 'nav.campaigns', 'supervise'],
  ['/intraday', 'nav.intraday', 'plan'],
  ['/schedule', 'nav.schedule', 'plan'],
  ['/quality', 'nav.evaluations', 'evaluate'],
  ['/desk', 'nav.desk', 'handle'],
  ['/setup', 'nav.configuration', 'configure'],
  ['/admin/billing', 'nav.billing', 'invoice'],
  ['/margin', 'nav.margin', 'margins'],
] as const;

const staffPages = (session: Session) => STAFF_PAGES.filter(([, , feature]) => may(session, feature));

const CLIENT_PAGES = [
  ['/$company', 'nav.overview', 'reports'],
  ['/$company/live', 'nav.live', 'reports'],
  ['/$company/reports', 'nav.reports', 'reports'],
  ['/$company/forecast', 'nav.forecast', 'forecast'],
  ['/$company/calls', 'nav.calls', 'contacts'],
  ['/$company/campaigns', 'nav.campaigns', 'campaigns'],
  ['/$company/quality', 'nav.quality', 'quality'],
  ['/$company/invoices', 'nav.invoices', 'invoices'],
  ['/$company/disputes', 'nav.disputes', 'invoices'],
  ['/$company/agreement', 'nav.agreement', 'invoices'],
  ['/$company/exports', 'nav.exports', 'exports'],
] as const;

function ClientPages({ session, company }: { session: Session; company: string }): ReactNode {
  const t = useText();
  return CLIENT_PAGES.filter(([, , feature]) => may(session, feature)).map(([to, name]) => (
    <Link key={to} to={to} params={{ company }} activeOptions={{ exact: to === '/$company', includeSearch: false }}>
      {t(name)}
    </Link>
  ));
}

interface Choice {
  companies: Session['companies'];
  chosen: string | undefined;
  /** Whether there are pages of all of them. */
  all: boolean;
}

/** The operator looks at the portal as each client sees it; some people have several clients. */
function Companies({ companies, chosen, all }: Choice): ReactNode {
  const t = useText();
  const navigate = useNavigate();
  const open = (company: string) => {
    void (company ? navigate({ to: '/$company', params: { company } }) : navigate({ to: '/' }));
  };
  return (
    <select aria-label={t('shell.client')} value={chosen ?? ''} onChange={(event) => open(event.target.value)}>
      {(all || !chosen) && <option value="">{t('shell.clients')}</option>}
      {companies.map((it) => (
        <option key={it.companyId} value={it.companyId}>
          {it.companyName}
        </option>
      ))}
    </select>
  );
}
