/** The keys of a company. */

import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { ofQuality } from '../../../report/figures/definitions';
import { useSetup } from '../changes/context';
import { partsOf, textOf, type Fields } from '../changes/edits';
import { useWords } from '../changes/words';
import { AddressFields } from '../fields/Address';
import {
  CountField,
  Labelled,
  Options,
  PercentField,
  ReferenceField,
  SelectField,
  SpanField,
  TextField,
  TickField,
  WordField,
  type Option,
} from '../fields/Fields';
import { More, Rows, Section } from '../fields/Groups';
import { Part, useBound, valueAt } from '../fields/scope';
import { DraftFields } from '../forms/lazyForms';
import { LendingFields } from '../forms/SharingFields';
import { QueuesField } from '../forms/SmallForms';
import { SpeechFields } from './SpeechFields';

/** Each metric with a usual target. */
const METRICS: Record<string, Fields> = {
  service_level: { target: '80 %' },
  intervals_kept: { target: '70 %', interval_target: '80 %' },
  abandonment: { target: '5 %' },
  average_speed_of_answer: { target: '20s' },
  average_handling_time: { target: '5m' },
  longest_wait: { target: '10m' },
  first_response_in_time: { target: '80 %', threshold: '1m' },
  next_response_in_time: { target: '80 %', threshold: '2m' },
  resolution_in_time: { target: '80 %', threshold: '24h' },
  average_first_response_time: { target: '1m' },
  average_next_response_time: { target: '2m' },
  average_resolution_time: { target: '24h' },
  digital_share: { target: '30 %' },
  quality_score: { target: '85 %' },
  customer_accuracy: { target: '95 %' },
  business_accuracy: { target: '90 %' },
  compliance_accuracy: { target: '99 %' },
  csat: { target: '80 %' },
  nps: { target: '30 %' },
  first_contact_resolution: { target: '75 %' },
};
const UNTAXED = ['reverse_charge', 'outside_scope', 'export', 'exempt', 'zero'];

export function Terms(): ReactNode {
  const t = useText();
  const { option } = useWords();
  const blank = { name: option('service_level'), metric: 'service_level', target: '80 %', period: 'month' };
  return (
    <Rows k="terms" add={t('setup.client.addTerm')} blank={blank}>
      {(term) => <Term of={term} />}
    </Rows>
  );
}

function Term({ of }: { of: Fields }): ReactNode {
  const t = useText();
  const { option } = useWords();
  const [term, bound] = [useBound(), useBound('metric')];
  const metric = textOf(of.metric);
  const level = metric === 'service_level' || metric === 'intervals_kept';
  const inTime = metric.endsWith('_in_time');
  const least = level || inTime || metric === 'digital_share' || ofQuality(metric);
  const label = t(least ? 'setup.term.least' : 'setup.term.most');
  const choose = (next: string) => {
    const { period, queues, calendar } = of;
    term.set({
      name: of.name === option(metric) ? option(next) : of.name,
      metric: next,
      period,
      queues,
      calendar,
      ...METRICS[next],
    });
  };
  return (
    <>
      <Labelled k="metric" bound={bound}>
        {(control) => (
          <select {...control} value={metric} onChange={({ target }) => choose(target.value)}>
            <Options of={Object.keys(METRICS).map((it) => [it, option(it)])} />
          </select>
        )}
      </Labelled>
      {least || metric === 'abandonment' ? (
        <PercentField k="target" label={label} />
      ) : (
        <SpanField k="target" label={label} />
      )}
      {inTime && <SpanField k="threshold" unit="minutes" label={t('setup.term.within')} />}
      <More
        title={`${textOf(of.name)} · ${option(textOf(of.period))}`}
        keys="name period threshold short_abandons interval_target queues calendar"
      >
        <TextField k="name" required />
        <WordField k="period" of="day week month quarter" required />
        {level && <SpanField k="threshold" hint={t('setup.queue.asClient')} />}
        {(level || metric === 'abandonment') && <SpanField k="short_abandons" />}
        {metric === 'intervals_kept' && <PercentField k="interval_target" />}
        <ReferenceField k="calendar" to="calendar" none={t('setup.always')} />
        <QueuesField />
      </More>
    </>
  );
}

export function WrapUpCodes(): ReactNode {
  const t = useText();
  const note = t('setup.codes.note');
  return (
    <Rows k="wrap_up_codes" note={note} add={t('setup.codes.add')} blank={{ code: '' }}>
      {() => (
        <>
          <TextField k="code" required />
          <TextField k="meaning" />
        </>
      )}
    </Rows>
  );
}

export function ClientFields(): ReactNode {
  const t = useText();
  return (
    <>
      <Section title={t('setup.nav.settings')}>
        <TextField k="name" required />
        <SpanField k="service_level_threshold" />
      </Section>
      <SpeechFields />
      <DraftFields />
      <More title={t('setup.client.invoicing')} keys="invoicing">
        <Invoicing />
      </More>
      <LendingFields />
      <More
        title={t('setup.client.limits')}
        keys="retention guaranteed_agents quota_agents agents_max waiting_count_max"
      >
        <CountField k="guaranteed_agents" />
        <CountField k="quota_agents" />
        <CountField k="agents_max" />
        <CountField k="waiting_count_max" />
        <Part at="retention">
          <SpanField k="personal" unit="days" />
          <SpanField k="contacts" unit="days" />
          <SpanField k="recordings" unit="days" />
          <TickField k="hold" on="yes" />
        </Part>
      </More>
    </>
  );
}

function Invoicing(): ReactNode {
  const t = useText();
  const { option } = useWords();
  const entities = partsOf(useSetup().items('operator')[0]?.value.sellers);
  const sellers = entities.map((it): Option => [textOf(it.id), textOf(it.name)]);
  const invoicing = useBound('invoicing');
  const vat = textOf((invoicing.value as Fields | undefined)?.vat);
  const [first] = sellers;
  if (!first) {
    return (
      <p className="whole">
        <Link to="/setup/$section" params={{ section: 'settings' }}>
          {t('setup.client.noSeller')}
        </Link>
      </p>
    );
  }
  const usual: Fields =
    valueAt(entities[0], ['address', 'country']) === 'RU'
      ? { address: { country: 'RU' }, vat: '22 %', language: 'ru' }
      : { address: {}, vat: '19 %' };
  const taxed = !UNTAXED.includes(vat);
  return (
    <>
      <TickField k="invoicing" label={t('setup.client.invoiced')} on={{ seller: first[0], ...usual }} />
      {invoicing.value && (
        <Part at="invoicing">
          <SelectField k="seller" options={sellers} />
          <TextField k="name" label={t('setup.client.legalName')} />
          <AddressFields />
          <TextField k="contract" placeholder={t('setup.party.contract')} />
          <SelectField
            k="vat"
            options={[
              [taxed ? vat : textOf(usual.vat), t('setup.client.taxed')],
              ...UNTAXED.map((it): Option => [it, option(it)]),
            ]}
          />
          {taxed ? <PercentField k="vat" label={t('setup.client.vatRate')} /> : <TextField k="vat_reason" />}
          <CountField k="payment_days" fallback={30} />
          <TextField k="reference" />
          <SelectField
            k="language"
            options={[
              ['', 'English'],
              ['de', 'Deutsch'],
              ['ru', 'Русский'],
            ]}
          />
          <SelectField
            k="profile"
            options={[
              ['', 'EN 16931'],
              ['peppol', 'Peppol BIS'],
              ['xrechnung', 'XRechnung'],
            ]}
          />
        </Part>
      )}
    </>
  );
}
