/** Who shares work with whom: staff groups, lent agents, and a client's own centre. */

import type { ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { useSetup } from '../changes/context';
import { partOf, type Kind } from '../changes/edits';
import {
  CountField,
  optionsOf,
  PercentField,
  SelectField,
  SpanField,
  TextField,
  TickField,
  WordField,
  type Option,
} from '../fields/Fields';
import { ChipsField, More, Rows } from '../fields/Groups';
import { SingleDateField } from '../fields/Hours';
import { newId } from '../fields/ids';
import { Part, useBound, usePlace } from '../fields/scope';

export function StaffGroups(): ReactNode {
  const { items } = useSetup();
  const options = (kind: Kind) => optionsOf(items(kind));
  return <StaffGroupRows queues={options('queue')} teams={options('team')} calendars={options('calendar')} />;
}

export function StaffGroupRows({
  queues,
  teams,
  calendars,
}: Record<'queues' | 'teams' | 'calendars', Option[]>): ReactNode {
  const t = useText();
  return (
    <Rows
      k="staff_groups"
      note={t('setup.groups.note')}
      empty={t('settings.groups.none')}
      add={t('setup.groups.add')}
      blank={() => ({ id: newId('stg'), name: '', queues: [] })}
    >
      {() => (
        <>
          <TextField k="name" required />
          <SelectField
            k="calendar"
            label={t('settings.groups.calendar')}
            options={[['', t('settings.groups.ownDays')], ...calendars]}
          />
          <ChipsField k="queues" options={queues} required />
          <ChipsField k="teams" options={teams} empty={t('setup.groups.anyTeam')} />
          <PercentField k="service_level" label={t('settings.groups.level')} hint={t('settings.groups.levelHint')} />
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
