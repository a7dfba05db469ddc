/** Who shares work with whom: staff groups, lent agents, and a client's own centre. */

import type { ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { useSetup } from '../changes/context';
import { partOf, partsOf, unused } from '../changes/edits';
import { CountField, optionsOf, PercentField, SpanField, TextField, TickField, WordField } from '../fields/Fields';
import { ChipsField, More, Rows } from '../fields/Groups';
import { SingleDateField } from '../fields/Hours';
import { Part, useBound, usePlace } from '../fields/scope';

export function StaffGroups(): ReactNode {
  const t = useText();
  const { items } = useSetup();
  const groups = partsOf(useBound('staff_groups').value);
  const id = unused('stg_group', (it) => groups.some((group) => group.id === it));
  return (
    <Rows
      k="staff_groups"
      note={t('setup.groups.note')}
      add={t('setup.groups.add')}
      blank={{ id, name: '', queues: [] }}
    >
      {() => (
        <>
          <TextField k="name" required />
          <ChipsField k="queues" options={optionsOf(items('queue'))} />
          <ChipsField k="teams" options={optionsOf(items('team'))} empty={t('setup.groups.anyTeam')} />
          <PercentField k="service_level" />
          <PercentField k="occupancy_max" />
          <PercentField k="shrinkage" />
        </>
      )}
    </Rows>
  );
}

export function LendingFields(): ReactNode {
  const t = useText();
  const { item } = usePlace();
  const others = useSetup()
    .items('company')
    .filter((it) => it.key !== item.key);
  return (
    <More title={t('setup.key.lending')} keys="lending">
      <TickField k="lending" label={t('setup.lending.on')} on={{ keep_free: 1 }} />
      {item.value.lending && (
        <Part at="lending">
          <ChipsField k="to" label={t('setup.lending.to')} options={optionsOf(others)} empty={t('setup.lending.any')} />
          <PercentField k="service_level" label={t('setup.lending.level')} />
          <CountField k="keep_free" label={t('setup.lending.free')} fallback={1} />
        </Part>
      )}
    </More>
  );
}

export function ClientCentreFields(): ReactNode {
  const t = useText();
  const centre = useBound('client_centre').value;
  return (
    <More title={t('setup.key.client_centre')} keys="client_centre">
      <TickField k="client_centre" label={t('setup.centre.on')} on={{ direction: 'to_client' }} />
      {centre && (
        <Part at="client_centre">
          <WordField k="direction" label={t('setup.centre.direction')} of="to_client from_client" required />
          <TextField k="number" type="tel" />
          <PercentField
            k="share"
            label={t(partOf(centre).direction === 'from_client' ? 'setup.centre.kept' : 'setup.centre.sent')}
          />
          <SpanField k="expected_wait_max" />
          <SpanField k="ring" />
          <SingleDateField k="first_day" />
          <SingleDateField k="last_day" />
        </Part>
      )}
    </More>
  );
}
