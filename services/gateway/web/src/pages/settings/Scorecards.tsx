import type { ReactNode } from 'react';

import { useFormats, useText } from '../../i18n/text';
import { partsOf, textOf, type Fields } from '../admin/changes/edits';
import { CountField, Labelled, Options, PercentField, TextField } from '../admin/fields/Fields';
import { ChipsField, Rows } from '../admin/fields/Groups';
import { newId } from '../admin/fields/ids';
import { MoneyField } from '../admin/fields/Money';
import { useBound } from '../admin/fields/scope';
import { SettingsPage } from './SettingsPage';
import { useOptions, useWrapUpCodes } from './useOptions';

/** Each metric with its default weight and a usual range. Fewer missed offers are better. */
const METRICS: Record<string, Fields> = {
  quality: { weight: 50, floor: '70 %', target: '90 %' },
  adherence: { weight: 20, floor: '80 %', target: '95 %' },
  missed_offers: { weight: 20, floor: '10 %', target: '2 %' },
  results: { weight: 30, floor: '0', target: '20' },
  csat: { weight: 30, floor: '70 %', target: '90 %' },
  first_contact_resolution: { weight: 30, floor: '60 %', target: '80 %' },
};

const partFor = (metric = 'quality'): Fields => ({ metric, ...METRICS[metric] });
const weightOf = (part: Fields) => Number(part.weight ?? METRICS[textOf(part.metric)]?.weight);

export function Scorecards(): ReactNode {
  return (
    <SettingsPage
      section="scorecards"
      keys={['scorecards']}
      title="nav.scorecards"
      lead="settings.cards.lead"
      savedText="settings.cards.saved"
    >
      <Cards />
    </SettingsPage>
  );
}

function Cards(): ReactNode {
  const t = useText();
  const teams = useOptions('tem');
  // All bonuses are in the currency of the agents' pay, which this page cannot read.
  const currency = partsOf(useBound('scorecards').value)
    .map((it) => textOf(it.bonus).split(' ')[1])
    .find(Boolean);
  return (
    <Rows
      k="scorecards"
      title={t('settings.cards.all')}
      empty={t('settings.cards.none')}
      add={t('settings.cards.add')}
      blank={() => ({ id: newId('scd'), title: '', parts: [partFor()] })}
      heading={(card) => textOf(card.title) || t('settings.cards.new')}
    >
      {(card) => (
        <>
          <TextField k="title" required />
          <MoneyField k="bonus" label={t('settings.cards.bonus')} proposedCurrency={currency ?? 'EUR'} />
          <ChipsField k="teams" options={teams} empty={t('settings.cards.anyTeam')} />
          <CountField k="evaluations_min" label={t('settings.cards.evaluations')} fallback={4} />
          <p className="small quiet beside-field">{t('settings.cards.evaluationsNote')}</p>
          <Parts of={partsOf(card.parts)} />
        </>
      )}
    </Rows>
  );
}

function Parts({ of }: { of: Fields[] }): ReactNode {
  const t = useText();
  const unused = Object.keys(METRICS).find((metric) => !of.some((it) => it.metric === metric));
  const sum = of.reduce((all, it) => all + weightOf(it), 0);
  return (
    <Rows k="parts" note={t('kpi.rule')} add={t('settings.cards.addPart')} blank={partFor(unused)} required>
      {(part) => <PartFields of={part} share={weightOf(part) / sum} />}
    </Rows>
  );
}

function PartFields({ of, share }: { of: Fields; share: number }): ReactNode {
  const t = useText();
  const { shortPercent } = useFormats();
  const [part, bound, codes] = [useBound(), useBound('metric'), useWrapUpCodes()];
  const metric = textOf(of.metric);
  // The old range would be wrong for another metric.
  const choose = (next: string) => part.set({ ...partFor(next), weight: of.weight });
  const Limit = metric === 'results' ? CountField : PercentField;
  return (
    <div className="whole kpi-part">
      <Labelled k="metric" bound={bound}>
        {(control) => (
          <select {...control} value={metric} onChange={({ target }) => choose(target.value)}>
            <Options of={Object.keys(METRICS).map((it) => [it, t('scoring.metric', { metric: it })])} />
          </select>
        )}
      </Labelled>
      <CountField
        k="weight"
        fallback={weightOf({ metric })}
        unit={share >= 0 ? `= ${shortPercent(Math.round(share * 1000) / 1000)}` : undefined}
      />
      <Limit k="floor" required />
      <Limit k="target" required />
      {metric === 'results' && <ChipsField k="wrap_up_codes" options={codes} />}
    </div>
  );
}
