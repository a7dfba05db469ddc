import './oversight.css';

import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { may, useSession } from '../../app/session';
import { useText } from '../../i18n/text';

const TABS = [
  ['/$company/agreement', 'oversight.contract', 'invoices'],
  ['/$company/agreement/approvals', 'approvals.title', 'proposals'],
  ['/$company/agreement/trial', 'trial.title', 'trial'],
  ['/$company/agreement/certifications', 'certifications.title', 'certifications'],
] as const;

/** The pages on what a client and the operator have agreed. */
export function AgreementTabs({ company }: { company: string }): ReactNode {
  const t = useText();
  const who = useSession();
  return (
    <nav className="page-tabs" aria-label={t('nav.agreement')}>
      {TABS.filter(([, , feature]) => may(who, feature)).map(([to, name]) => (
        <Link key={to} to={to} params={{ company }} activeOptions={{ exact: true, includeSearch: false }}>
          {t(name)}
        </Link>
      ))}
    </nav>
  );
}
