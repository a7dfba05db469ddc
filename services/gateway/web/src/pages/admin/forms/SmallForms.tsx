/** The forms of the definitions that have few keys. */

import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { LongText, optionsOf, Problems, ReferenceField, TextField, useChoices, ZoneField } from '../fields/Fields';
import { ChipsField } from '../fields/Groups';
import { HolidaysField, LikeDaysField, OpenDatesField, WeekField } from '../fields/Hours';
import { useBound, usePlace } from '../fields/scope';
import { ScriptPages } from './ScriptPages';

/** A team or a skill. */
export function GroupForm(): ReactNode {
  const t = useText();
  const { kind, key } = usePlace().item;
  return (
    <div className="block pair">
      <TextField k="name" required />
      <p className="whole">
        <Link to="/setup/agents" search={{ [kind]: key }}>
          {t('setup.showAgents')}
        </Link>
      </p>
      {kind === 'team' && <p className="whole small quiet">{t('setup.team.supervisors')}</p>}
    </div>
  );
}

export function NumberForm(): ReactNode {
  const t = useText();
  const flow = useBound('flow').value;
  const diagram = typeof flow === 'string' && (
    <Link to="/setup/flows" search={{ id: flow }}>
      {t('setup.openDiagram')}
    </Link>
  );
  return (
    <div className="block pair">
      <ReferenceField k="flow" to="flow" action={diagram} />
      <Problems of={useBound('number').all} />
    </div>
  );
}

export function BlockedForm(): ReactNode {
  const t = useText();
  return (
    <div className="block pair">
      <TextField k="reason" required />
      <ReferenceField k="company" to="company" none={t('shell.clients')} />
      <Problems of={useBound('number').all} />
    </div>
  );
}

export function CalendarForm(): ReactNode {
  return (
    <>
      <div className="block pair">
        <TextField k="name" />
        <ZoneField k="time_zone" />
      </div>
      <HoursFields />
    </>
  );
}

export function HoursFields(): ReactNode {
  return (
    <>
      <WeekField k="open" required />
      <HolidaysField k="closed_dates" />
      <OpenDatesField k="open_dates" />
      <LikeDaysField k="special_days" />
    </>
  );
}

export function QueuesField(): ReactNode {
  const t = useText();
  return <ChipsField k="queues" options={optionsOf(useChoices('queue'))} empty={t('setup.allQueues')} />;
}

export function ScriptForm(): ReactNode {
  const t = useText();
  return (
    <div className="block pair">
      <TextField k="title" required wide />
      <QueuesField />
      <LongText k="text" hint={t('setup.script.markdown')} rows={useBound('pages').value ? 3 : 16} />
      <ScriptPages />
    </div>
  );
}
