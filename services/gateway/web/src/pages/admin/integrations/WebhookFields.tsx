import type { ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { useSetup } from '../changes/context';
import { slug, textOf, titleOf, type Fields } from '../changes/edits';
import { CountField, ReferenceField, TextField, TickField, type Option } from '../fields/Fields';
import { ChipsField, Rows } from '../fields/Groups';
import { Part, usePlace } from '../fields/scope';
import { useDraft } from '../secrets/drafts';
import { secretName } from '../secrets/kinds';
import { SecretField } from '../secrets/SecretField';
import { useOwnerId } from '../secrets/useOwnerId';

const EVENTS = [
  'contact.created',
  'contact.queued',
  'contact.connected',
  'contact.transferred',
  'contact.abandoned',
  'contact.closed_unanswered',
  'contact.ended',
  'voicemail.received',
  'message.received',
  'message.sent',
  'message.failed',
  'case.changed',
  'script.completed',
];

export const eventName = (t: ReturnType<typeof useText>, type = ''): string =>
  t('setup.webhook.eventType', { type: type.replace('.', '_') });

/** The webhooks of the present company. */
export function WebhookFields(): ReactNode {
  const t = useText();
  const { item } = usePlace();
  const id = useOwnerId(`whk_${slug(titleOf(item)) || 'crm'}`, useSetup().items('company'), 'webhooks');
  return (
    <Rows k="webhooks" note={t('setup.webhook.note')} add={t('setup.webhook.add')} blank={{ id, url: '' }}>
      {(webhook) => <Webhook of={webhook} />}
    </Rows>
  );
}

function Webhook({ of }: { of: Fields }): ReactNode {
  const t = useText();
  const unsaved = useDraft(secretName(textOf(of.id), 'secret')) !== '';
  const events = EVENTS.map((it): Option => [it, eventName(t, it)]);
  const example = of.bitrix24 ? 'https://example.bitrix24.ru/rest/1/' : 'https://crm.example.net/events';
  return (
    <>
      <TextField k="name" />
      {/* The secret is named after the id, so a new id would hide what is typed. */}
      <fieldset disabled={unsaved}>
        <TextField k="id" required hint={t('setup.webhook.secret')} />
      </fieldset>
      <TextField k="url" type="url" placeholder={example} required wide />
      {of.id && <SecretField ownerId={textOf(of.id)} kind={of.bitrix24 ? 'bitrix24_code' : 'secret'} />}
      {(!of.bitrix24 || of.events) && <ChipsField k="events" options={events} empty={t('setup.webhook.allEvents')} />}
      {(!of.bitrix24 || of.personal_data) && <TickField k="personal_data" />}
      <TickField k="bitrix24" on={{ default_user: 1 }} />
      {of.bitrix24 && (
        <Part at="bitrix24">
          <CountField k="default_user" />
          <TickField k="create_leads" />
          <Rows k="users" add={t('setup.add')} blank={{ agent: '', user: 1 }}>
            {() => (
              <>
                <ReferenceField k="agent" to="agent" />
                <CountField k="user" label={t('setup.webhook.user')} />
              </>
            )}
          </Rows>
        </Part>
      )}
    </>
  );
}
