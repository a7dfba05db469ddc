import { Link } from '@tanstack/react-router';
import { useMemo, type ReactNode } from 'react';

import { useNames } from '../../api/names';
import type { Evaluation } from '../../api/quality/evaluations';
import { useFormats, useText } from '../../i18n/text';
import type { Column } from '../../parts/DataTable';
import { Rows } from '../../parts/Rows';
import { useShare } from './hooks';
import { kindOf } from './Review';

export const stateOf = ({ state }: Evaluation): string => state.replace('EVALUATION_STATE_', '');

export function EvaluationLink(props: {
  of: Pick<Evaluation, 'companyId' | 'contactId' | 'evaluationId'>;
  children: ReactNode;
}): ReactNode {
  const { companyId: company, contactId: contact, evaluationId: evaluation } = props.of;
  return (
    <Link to="/$company/quality/$contact/$evaluation" params={{ company, contact, evaluation }} data-row="">
      {props.children}
    </Link>
  );
}

/** A table of evaluations: of one company, or without one of all. */
export function Evaluations({
  title,
  heading,
  none,
  rows,
  company = '',
}: {
  title: string;
  heading?: 'h1';
  none: string;
  rows: Evaluation[];
  company?: string;
}): ReactNode {
  const t = useText();
  const { dayTime } = useFormats();
  const [name, share] = [useNames(company), useShare()];
  const columns = useMemo(
    (): Column<Evaluation>[] => [
      {
        id: 'ended',
        title: t('scoring.contact'),
        cell: (it) => <EvaluationLink of={it}>{dayTime(it.endedAtMs)}</EvaluationLink>,
        by: (it) => Number(it.endedAtMs),
      },
      { id: 'agent', title: t('column.agent'), cell: (it) => name(it.agentId), by: (it) => name(it.agentId) },
      {
        id: 'queue',
        title: t('column.queue'),
        cell: (it) => name(it.queueId),
        by: (it) => name(it.queueId),
        wide: true,
      },
      {
        id: 'target',
        title: t('scoring.picked'),
        cell: (it) => t('scoring.target', { target: it.target || 'sample' }),
        wide: true,
      },
      {
        id: 'state',
        title: t('term.state'),
        cell: (it) =>
          it.openReviews.map((kind) => t('review.kind', { kind: kindOf(kind) })).join(', ') ||
          t(it.revision > 1 ? 'review.reviewed' : 'scoring.state', { state: stateOf(it) }),
        wide: true,
      },
      {
        id: 'score',
        title: t('scoring.score'),
        cell: ({ score }) => (
          <span className={score?.basisPoints !== undefined && !score.passed ? 'short' : ''}>
            {share(score?.basisPoints)}
          </span>
        ),
        by: (it) => it.score?.basisPoints ?? -1,
        figure: true,
      },
    ],
    [t, dayTime, name, share],
  );
  return (
    <Rows heading={heading} title={title} none={none} columns={columns} rows={rows} id={(it) => it.evaluationId} />
  );
}
