import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { providerFaultsQuery } from '../../../api/admin/secrets';
import { ServerText, useText } from '../../../i18n/text';

/** Why a trunk or an inbox does not work now, beside the password that is the usual cause. */
export default function ProviderFaults({ ownerId, kind }: { ownerId: string; kind: 'trunk' | 'inbox' }): ReactNode {
  const t = useText();
  const { data, isError } = useQuery(providerFaultsQuery);
  if (isError || data?.unavailableServices.includes(kind === 'trunk' ? 'media' : 'channels'))
    return <p className="whole small quiet">{t('secret.faultUnknown')}</p>;
  return data?.faults
    .filter((it) => it.ownerId === ownerId)
    .map(({ reason }) => (
      <p key={reason} className="whole missed" role="status">
        {t('secret.faultOf', { kind })} <ServerText of={reason} />
      </p>
    ));
}
