import { useQuery } from '@tanstack/react-query';
import { Link, useParams } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { useNames } from '../../api/names';
import { calibrationsQuery } from '../../api/quality/evaluations';
import { useTitle } from '../../app/title';
import { useFormats, useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { Rows } from '../../parts/Rows';

export function Calibrations(): ReactNode {
  const t = useText();
  useTitle(t('calibration.list'));
  const { company } = useParams({ from: '/$company/calibrations' });
  const [name, { dayTime, number }] = [useNames(company), useFormats()];
  const read = useQuery(calibrationsQuery(company));
  return (
    <main id="main" className="page">
      <Rows
        heading="h1"
        title={t('calibration.list')}
        none={read.data ? t('calibration.none') : ''}
        rows={read.data ?? []}
        id={(it) => it.calibrationId}
        columns={[
          {
            id: 'opened',
            title: t('disputes.opened'),
            cell: ({ contactId: contact, calibrationId: calibration, openedAtMs }) => (
              <Link
                to="/$company/quality/$contact/calibrations/$calibration"
                params={{ company, contact, calibration }}
                data-row=""
              >
                {dayTime(openedAtMs)}
              </Link>
            ),
          },
          { id: 'agent', title: t('column.agent'), cell: (it) => name(it.agentId) },
          {
            id: 'state',
            title: t('term.state'),
            cell: (it) => t(it.closed ? 'calibration.closed' : 'calibration.takesScores'),
          },
          {
            id: 'count',
            title: t('calibration.participants'),
            cell: (it) => number(it.participantCount),
            figure: true,
          },
        ]}
      />
      <Late of={read} />
    </main>
  );
}
