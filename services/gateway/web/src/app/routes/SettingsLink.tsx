import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { useText } from '../../i18n/text';
import { useMay } from '../session';

const PAGES = {
  forms: ['/$company/forms', 'nav.forms', 'configureQuality'],
  reasons: ['/$company/reasons', 'nav.reasons', 'configureQuality'],
  phrases: ['/$company/phrases', 'nav.phrases', 'configureQuality'],
  exam: ['/$company/exam', 'nav.exam', 'configureExam'],
  scorecards: ['/quality/scorecards', 'nav.scorecards', 'configureScorecards'],
  planning: ['/schedule/rules', 'settings.planning', 'configurePlanning'],
} as const;

interface Props {
  to: keyof typeof PAGES;
  company?: string;
  /** Without it, the page's name. */
  children?: ReactNode;
}

/** A link to a settings page, shown only with its permission. */
export function SettingsLink({ to, company = '', children }: Props): ReactNode {
  const t = useText();
  const [route, name, feature] = PAGES[to];
  if (!useMay(feature)) return null;
  return (
    <Link to={route} params={{ company }}>
      {children ?? t(name)}
    </Link>
  );
}
