import '../../client/reports/reports.css';

import type { ReactNode } from 'react';

import { useTitle } from '../../../app/title';
import { useText } from '../../../i18n/text';
import { useSetup } from '../changes/context';
import { titleOf } from '../changes/edits';
import { ReviewButton } from '../changes/Review';
import { Options } from '../fields/Fields';
import { Form } from '../fields/scope';
import { useAddress } from '../lists/address';
import { Editable } from '../lists/ItemParts';
import { DeliveryLog, WebhookStates } from './Deliveries';
import { WebhookFields } from './WebhookFields';

/** A client's webhooks: their state, their deliveries and their definitions. */
export function Integrations(): ReactNode {
  const t = useText();
  const [{ client }, go] = useAddress();
  const clients = useSetup().items('company');
  const chosen = clients.find((it) => (client ? it.key === client : it.value.webhooks)) ?? clients[0];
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
          <div className="controls">
            <label>
              {t('column.client')}
              <select value={chosen.key} onChange={({ target }) => go({ client: target.value, id: '' })}>
                <Options of={clients.map((it) => [it.key, titleOf(it)])} />
              </select>
            </label>
          </div>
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
