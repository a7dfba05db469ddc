import '../campaigns.css';

import type { ReactNode } from 'react';

import { useClient } from '../../../app/client';
import { Missing } from '../../../app/routes/Missing';
import { useMay } from '../../../app/session';
import { useTitle } from '../../../app/title';
import { useText } from '../../../i18n/text';
import { WithFindNumber } from '../FindNumber';
import { DoNotCall } from './DoNotCall';

export function DoNotCallPage(): ReactNode {
  const company = useClient();
  useTitle(useText()('campaign.doNotCall.title'));
  if (!useMay('leads')) return <Missing />;
  return (
    <WithFindNumber company={company}>
      <main id="main" className="page campaign">
        <DoNotCall company={company} />
      </main>
    </WithFindNumber>
  );
}
