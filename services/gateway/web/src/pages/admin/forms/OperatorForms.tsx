/** The parts of the operator: break reasons, trunks, and all the rest. */

import { lazy, Suspense, type ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { SiteNames } from '../agents/SiteFields';
import { partsOf, textOf, unused } from '../changes/edits';
import { AccountFields, AddressFields } from '../fields/Address';
import { CountField, SpanField, TextField, TextsField, TickField, WordField, ZoneField } from '../fields/Fields';
import { Rows, Section } from '../fields/Groups';
import { MoneyField } from '../fields/Money';
import { Part, useBound, usePlace } from '../fields/scope';
import { useOwnerId } from '../secrets/useOwnerId';
import { AlertFields } from './QueueForm';
import { RosterFields } from './RosterFields';
import { StaffGroups } from './SharingFields';

const ProviderFaults = lazy(() => import('../secrets/ProviderFaults'));
const SecretField = lazy(() => import('../secrets/SecretField').then((it) => ({ default: it.SecretField })));

/** An id that no row of a list has. */
function useNewId(k: string, stem: string): string {
  const rows = partsOf(useBound(k).value);
  return unused(stem, (id) => rows.some((it) => it.id === id));
}

export function BreakReasons(): ReactNode {
  const t = useText();
  const note = t('setup.breaks.note');
  return (
    <Rows k="not_ready_reasons" note={note} add={t('setup.breaks.add')} blank={{ reason: '' }}>
      {() => (
        <>
          <TextField k="reason" required />
          <SpanField k="limit" unit="minutes" />
        </>
      )}
    </Rows>
  );
}

export function Trunks(): ReactNode {
  const t = useText();
  const note = t('setup.trunks.note');
  return (
    <>
      <Rows
        k="trunks"
        note={note}
        add={t('setup.trunks.add')}
        blank={{ id: useOwnerId('trk_carrier', [usePlace().item], 'trunks'), address: '' }}
      >
        {(trunk) => (
          <>
            <TextField k="address" placeholder="sip.example.net:5060" required />
            <TextField k="caller_id" type="tel" />
            <TextField k="user" />
            <TextField k="number" type="tel" />
            <CountField k="weight" fallback={0} />
            <CountField k="lines" />
            <CountField k="inbound_lines" fallback={0} />
            <TickField k="registers" on="yes" />
            <Suspense>
              <SecretField ownerId={textOf(trunk.id)} kind="password" />
              <ProviderFaults ownerId={textOf(trunk.id)} kind="trunk" />
            </Suspense>
          </>
        )}
      </Rows>
      <Section title={t('setup.trunks.rules')}>
        <p className="whole small quiet">{t('setup.trunks.rulesNote')}</p>
        <TextsField k="agents_may_call" placeholder="+49, +43" />
        <TextsField k="agents_may_not_call" placeholder="+49180" />
        <Part at="call_limits">
          <CountField k="calls_per_agent" fallback={500} />
          <CountField k="calls_per_number" fallback={100} />
          <SpanField k="external_call_max" unit="minutes" fallback={120} />
        </Part>
      </Section>
    </>
  );
}

export function OperatorForm(): ReactNode {
  const t = useText();
  const defaults = t('setup.alerts.defaults');
  return (
    <>
      <div className="block pair">
        <TextField k="name" required />
        <ZoneField k="time_zone" />
        <WordField k="agent_names" of="shown hidden" />
        <WordField k="callers_for_readers" of="masked shown" />
      </div>
      <Section title={t('setup.alerts')}>
        <p className="whole small quiet">{defaults}</p>
        <AlertFields />
        <Part at="alerts">
          <SpanField k="break" unit="minutes" />
        </Part>
      </Section>
      <SiteNames />
      <StaffGroups />
      <RosterFields />
      <Rows
        k="sellers"
        add={t('setup.sellers.add')}
        blank={{ id: useNewId('sellers', 'sel_main'), name: '', address: {} }}
      >
        {() => (
          <>
            <TextField k="name" required />
            <AddressFields seller />
            <TextField k="number_prefix" />
            <AccountFields />
          </>
        )}
      </Rows>
      <Rows k="pay" add={t('setup.pay.add')} blank={{ name: '', price: '0.00 EUR per hour' }}>
        {() => (
          <>
            <TextField k="name" required />
            <WordField k="paid" of="signed_in productive" />
            <MoneyField k="price" per={['per hour']} />
          </>
        )}
      </Rows>
    </>
  );
}
