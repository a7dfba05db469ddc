import type { ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { partsOf, unused, type Fields } from '../changes/edits';
import { useWords } from '../changes/words';
import {
  CountField,
  PercentField,
  SelectField,
  SpanField,
  TextField,
  TextsField,
  TickField,
  WordField,
  type Option,
} from '../fields/Fields';
import { ChipsField, More, Rows } from '../fields/Groups';
import { SingleDateField, WeekField } from '../fields/Hours';
import { usePlace } from '../fields/scope';

const PRESETS = [
  'us-sales',
  'us-fl-sales',
  'us-debt',
  'uk',
  'uk-sales',
  'de-sales',
  'fr-sales',
  'ru-sales',
  'ru-debt',
  'ru-mass',
];

/** The operator's rules for outbound calls. */
export function RuleSets(): ReactNode {
  const t = useText();
  const all = partsOf(usePlace().item.value.rule_sets);
  const id = unused('rul_calls', (key) => all.some((it) => it.id === key));
  return (
    <Rows k="rule_sets" note={t('campaign.rules.note')} add={t('campaign.rules.add')} blank={{ id }}>
      {(rules) => <RuleSet of={rules} />}
    </Rows>
  );
}

function RuleSet({ of }: { of: Fields }): ReactNode {
  const t = useText();
  const { option } = useWords();
  const words = (all: string) => all.split(' ').map((it): Option => [it, option(it)]);
  const modes = words('agentless preview progressive predictive');
  const any = t('calls.any');
  return (
    <>
      <TextField k="name" />
      {/* Applying a preset copies its values, so a saved rule set names none. */}
      <SelectField
        k="preset"
        options={[
          ['', '–'],
          ...PRESETS.map((it): Option => [it, t('campaign.rules.preset', { id: it.replaceAll('-', '_') })]),
        ]}
      />
      <TextField k="review" wide />
      {!of.review && <p className="whole outcome lost">{t('campaign.rules.unchecked')}</p>}
      <TextsField k="regions" placeholder="DE, US-FL" />
      <TextField k="source" />
      <ChipsField k="purposes" options={words('sales survey notice debt')} empty={any} />
      <More keys="id from until time_zones hours holidays holiday_hours limits modes consent_for ring_min abandoned_max agent_after_abandoned agent_after_machine registry registry_age_max caller_id_prefixes opt_out_key">
        <SingleDateField k="from" />
        <SingleDateField k="until" />
        <WeekField k="hours" />
        <TextsField k="holidays" placeholder="01-01, 12-25" />
        <TextField k="holiday_hours" placeholder="09:00-20:00" />
        <TextsField k="time_zones" wide />
        <ChipsField k="modes" options={modes} empty={any} />
        <ChipsField k="consent_for" options={modes} />
        <PercentField k="abandoned_max" />
        <SpanField k="ring_min" />
        <SpanField k="agent_after_abandoned" unit="hours" />
        <SpanField k="agent_after_machine" unit="hours" />
        <TextField k="registry" />
        <SpanField k="registry_age_max" unit="days" />
        <TextsField k="caller_id_prefixes" />
        <TickField k="opt_out_key" on="required" />
        <TextField k="id" required />
        <Rows k="limits" add={t('setup.add')} blank={{ count: 'attempts', most: 3, within: '24h' }}>
          {() => (
            <>
              <WordField
                k="count"
                label={t('campaign.rules.counted')}
                of="attempts conversations messages refusals"
                required
              />
              <WordField k="per" of="person lead" />
              <CountField k="most" label={t('campaign.rules.most')} />
              <SpanField k="within" unit="days" />
              <TickField k="whole_days" />
            </>
          )}
        </Rows>
      </More>
    </>
  );
}
