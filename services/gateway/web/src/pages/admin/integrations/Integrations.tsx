import '../../client/reports/reports.css';

import type { ReactNode } from 'react';

import { useClient } from '../../../app/client';
import { useTitle } from '../../../app/title';
import { useText } from '../../../i18n/text';
import { useSetup } from '../changes/context';
import { ReviewButton } from '../changes/Review';
import { Form } from '../fields/scope';
import { Editable } from '../lists/ItemParts';
import { DeliveryLog, WebhookStates } from './Deliveries';
import { WebhookFields } from './WebhookFields';

/** A client's webhooks: their state, their deliveries and their definitions. */
export function Integrations(): ReactNode {
  const t = useText();
  const chosen = useSetup().item('company', useClient());
  const delivers = chosen?.change !== 'added' && Boolean(chosen?.value.webhooks);
  useTitle(t('setup.nav.integrations'));
  return (
    <main id="main" className="page">
      <div className="heading">
        <h1>{t('setup.nav.integrations')}</h1>
        <ReviewButton />
      </div>
      {chosen && (
        <>
          {delivers && <WebhookStates company={chosen.key} />}
          <Form key={chosen.key} item={chosen}>
            <Editable of={chosen}>
              <WebhookFields />
            </Editable>
          </Form>
          {delivers && <DeliveryLog company={chosen.key} />}
        </>
      )}
    </main>
  );
}
