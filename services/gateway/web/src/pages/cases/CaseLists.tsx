import { useQuery } from '@tanstack/react-query';
import { useLinkProps, useSearch } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { caseCountsQuery, countText, isUrgent } from '../../api/desk/caseCounts';
import { useSession } from '../../app/session';
import { useText } from '../../i18n/text';
import { useCaseClient } from './useCaseClient';
import { caseView, countOf, listLinks, OWN_VIEWS, SHARED_VIEWS, type CaseView } from './views';

/** The lists of cases, in the navigation's column. */
export default function CaseLists({ chosen }: { chosen: () => void }): ReactNode {
  const t = useText();
  const client = useCaseClient();
  const counts = useQuery(caseCountsQuery(useSession().agentId ?? '')).data?.counts ?? [];
  const links = (views: CaseView[]) =>
    views.map((it) => <ListLink key={it.name} view={it} count={countOf(counts, it, client)} chosen={chosen} />);
  return (
    <>
      {links(OWN_VIEWS)}
      <p className="small quiet">{t('cases.shared')}</p>
      {links(SHARED_VIEWS)}
    </>
  );
}

function ListLink({ view, count, chosen }: { view: CaseView; count: number; chosen: () => void }): ReactNode {
  const t = useText();
  const search = useSearch({ strict: false });
  const link = useLinkProps({
    to: '/cases',
    search: { view: view === caseView(undefined) ? undefined : view.name, of: search.of, tag: search.tag },
    onClick: () => {
      listLinks.dispatchEvent(new Event('chosen'));
      chosen();
    },
  });
  return (
    <a {...link} aria-current={view === caseView(search.view) || undefined}>
      <span className="cut">{t(`cases.view.${view.name}`)}</span>
      {count > 0 && <span className={isUrgent(view) ? 'small missed' : 'small quiet'}>{countText(count)}</span>}
    </a>
  );
}
