/** The operator's work rules, shift templates, leave and rules of adherence. */

import type { ReactNode } from 'react';

import { SettingsLink } from '../../../app/routes/SettingsLink';
import { useText } from '../../../i18n/text';
import { partsOf, textOf, textsOf, type Json } from '../changes/edits';
import { useWords } from '../changes/words';
import {
  CountField,
  PercentField,
  SelectField,
  SpanField,
  TextField,
  TextsField,
  TickField,
  type Option,
} from '../fields/Fields';
import { ChipsField, More, OwnProblems, Rows, Section } from '../fields/Groups';
import { newId } from '../fields/ids';
import { Part, useBound } from '../fields/scope';
import { msOfSpan, spanOf } from '../fields/spans';
import { GERMAN_LAW, useWorkRuleOptions } from '../fields/workRules';
import { LeaveRules } from './LeaveRules';

const MINUTE_MS = 60_000;
const BALANCE_PERIODS = ['month', 'quarter', 'half_year', 'year'];

export function RosterFields(): ReactNode {
  const t = useText();
  const reasons = partsOf(useBound('not_ready_reasons').value).map((it) => textOf(it.reason));
  return (
    <>
      <More title={t('setup.key.rosters')} keys="rosters">
        <RosterRules reasons={reasons} />
      </More>
      <p className="block small page-links">
        {t('settings.elsewhere')}
        <SettingsLink to="planning" />
        <SettingsLink to="scorecards" />
      </p>
    </>
  );
}

/** `reasons` are the operator's not-ready reasons. Without any, agents type their own. */
export function RosterRules({ reasons }: { reasons: string[] }): ReactNode {
  const t = useText();
  const groups = partsOf(useBound('staff_groups').value).map((it): Option => [textOf(it.id), textOf(it.name)]);
  const options = reasons.map((it): Option => [it, it]);
  return (
    <Part at="rosters">
      <WorkRules />
      <Templates groups={groups} />
      <LeaveRules groups={groups} />
      <OwnProblems />
      <Part at="adherence">
        <Section title={t('setup.key.adherence')}>
          <p className="whole small quiet">{t('roster.adherenceNote')}</p>
          <SpanField k="tolerance" fallback={60} />
          <PercentField k="target" label={t('roster.adherenceTarget')} fallback={90} />
          {['break_reasons', 'training_reasons'].map((k) =>
            reasons.length > 0 ? (
              <ChipsField key={k} k={k} options={options} empty={t('roster.otherReasons')} />
            ) : (
              <TextsField key={k} k={k} placeholder={t('roster.otherReasons')} />
            ),
          )}
          <TickField k="count_outside_shift" />
        </Section>
      </Part>
    </Part>
  );
}

const showMinutes = (spans: Json | undefined) =>
  textsOf(spans)
    .map((it) => (msOfSpan(it) ?? NaN) / MINUTE_MS || it)
    .join(', ');
const readMinutes = (text: string) =>
  (text.match(/[^\s,;]+/g) ?? []).map((it) => (/^\d+$/.test(it) ? spanOf(Number(it) * MINUTE_MS) : it));
/** Editors turn a hyphen between two times into a dash. */
const readStarts = (text: string) => text.replace(/\s*[-–—]\s*/, '-').replaceAll(/\b(?=\d:)/g, '0');

function Templates({ groups }: { groups: Option[] }): ReactNode {
  const t = useText();
  const workRules = useWorkRuleOptions()(useBound('work_rules').value);
  return (
    <Rows
      k="shift_templates"
      note={t('roster.templatesNote')}
      empty={t('roster.noTemplates')}
      add={t('roster.addTemplate')}
      blank={{ starts: '08:00', length: '8h30m' }}
    >
      {() => (
        <>
          <TextField k="starts" hint={t('roster.startsHint')} read={readStarts} required />
          <SpanField k="every" label={t('roster.startsEvery')} unit="minutes" fallback={60} />
          <SpanField k="length" label={t('roster.shiftLength')} unit="hours" required />
          <TextField
            k="breaks"
            hint={t('roster.breaksHint')}
            placeholder={t('roster.breaksByRules')}
            unit={t('setup.unit.minutes')}
            show={showMinutes}
            read={readMinutes}
          />
          <SpanField k="gap" unit="hours" hint={t('roster.gapHint')} />
          <SpanField k="gap_after" unit="hours" hint={t('roster.gapAfterHint')} />
          <ChipsField k="staff_groups" options={groups} empty={t('roster.allGroups')} />
          <ChipsField
            k="work_rules"
            label={t('roster.templateRules')}
            options={workRules}
            empty={t('roster.allAgents')}
          />
        </>
      )}
    </Rows>
  );
}

function WorkRules(): ReactNode {
  const t = useText();
  const names = useWorkRuleOptions()(useBound('work_rules').value);
  const { option } = useWords();
  const periods = BALANCE_PERIODS.map((it): Option => [it, option(it)]);
  return (
    <Rows
      k="work_rules"
      note={t('roster.rulesNote')}
      empty={t('roster.noRules')}
      add={t('roster.addRules')}
      blank={() => ({ id: newId('wrk'), ...GERMAN_LAW })}
      heading={(_, index) => names[index]?.[1] ?? ''}
      movable
    >
      {() => (
        <>
          <SpanField k="day_max" unit="hours" />
          <SpanField k="spread_max" unit="hours" hint={t('roster.spreadHint')} />
          <SpanField k="week_max" unit="hours" />
          <SpanField k="rest_min" unit="hours" />
          <CountField k="work_days_max" />
          <CountField k="days_off_min" />
          <CountField k="weekends_max" />
          <SpanField k="break_min" unit="minutes" />
          <SpanField k="without_break_max" unit="hours" />
          <p className="whole small quiet">{t('roster.overtimeNote')}</p>
          <SpanField k="overtime_max" unit="hours" hint={t('roster.overtimeHint')} />
          <SelectField k="balance_period" options={[['', t('roster.noBalance')], ...periods]} />
          <SpanField k="balance_max" unit="hours" hint={t('roster.balanceHint')} />
          <Rows k="breaks" add={t('roster.addBreak')} blank={{ above: '6h', length: '30m' }}>
            {() => (
              <>
                <SpanField k="above" label={t('roster.breakAbove')} unit="hours" required />
                <SpanField k="length" label={t('roster.breakLength')} unit="minutes" required />
              </>
            )}
          </Rows>
        </>
      )}
    </Rows>
  );
}
