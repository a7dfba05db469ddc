import type { ReactNode } from 'react';

import { useLanguageName, useText } from '../../../i18n/text';
import { useSetup } from '../changes/context';
import { partOf, partsOf, textOf, textsOf, type Fields } from '../changes/edits';
import { useWords } from '../changes/words';
import {
  CountField,
  Labelled,
  Options,
  PercentField,
  Problems,
  ReferenceField,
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
import { incrementsOf } from '../fields/increments';
import { AMOUNT, currencyOf, MoneyField } from '../fields/Money';
import { Part, useBound, usePlace } from '../fields/scope';
import { FirstSecondNotice, PriceExample } from './PriceExample';
import { QueuesField } from './SmallForms';

const TIMED = ['per minute', 'per hour'];
const COUNTED = ['each', 'per 100', 'per 1000'];
const OF_CONTACTS = [
  'contact_time',
  'team_time',
  'automated_time',
  'bot_time',
  'interpreter_time',
  'contacts',
  'results',
  'messages',
  'overflow_calls',
];
/** Each of these counts one activity of its own. */
const OF_ONE_ACTIVITY = new Set(['bot_time', 'interpreter_time']);
const OF_MESSAGES = ['agent_messages', 'customer_messages', 'bot_messages', 'conversations'];
const OF_CAMPAIGNS = ['attempts', 'leads', 'reached', 'lead_results'];
const MEASURES = [...OF_CONTACTS, ...OF_MESSAGES, ...OF_CAMPAIGNS, 'passed_costs'];
const ACTIVITIES = [
  'ring',
  'talk',
  'hold',
  'consultation',
  'wrap_up',
  'outside',
  'overflow',
  'automated',
  'idle',
  'paused',
  'stand_by',
];

/** The single price of a contract as a list of one, which charges the same. */
function asTariff(value: Fields, name: string): Fields {
  const { unit, price, first_increment, increment, monthly_minimum } = value;
  const counts = unit === 'signed_in_time' ? undefined : ['talk', 'hold', ...(unit === 'work_time' ? ['wrap_up'] : [])];
  return {
    unit: undefined,
    price: undefined,
    first_increment: undefined,
    increment: undefined,
    monthly_minimum: undefined,
    prices: [
      {
        name,
        measure: counts ? 'contact_time' : 'team_time',
        price,
        counts,
        simultaneous: 'each',
        first_increment,
        increment,
      },
    ],
    minimum: monthly_minimum && { amount: monthly_minimum },
  };
}

export function ContractForm(): ReactNode {
  const t = useText();
  const { item } = usePlace();
  const { update } = useSetup();
  const words = useWords();
  const { value } = item;
  const version = Number(value.version);
  const faults = [...useBound('version').all, ...useBound('id').all];
  const convert = (currency: string) =>
    update(item, JSON.parse(JSON.stringify(value).replaceAll(AMOUNT, `$1${currency}`)) as Fields);
  return (
    <>
      <p className="small quiet">
        {item.change === 'added'
          ? t('setup.contract.draft', { version })
          : t('setup.contract.agreed', {
              version,
              next: version + 1,
              date: words.value('', textOf(value.effective_from).slice(0, 10)),
            })}
      </p>
      <Problems of={faults} />
      <div className="block pair">
        {item.change === 'added' && <SingleDateField k="effective_from" hint={t('setup.contract.now')} />}
        {version === 1 && item.change === 'added' && (
          <label className="entry">
            <span className="caption small quiet">{t('setup.contract.currency')}</span>
            <select value={currencyOf(item)} onChange={({ target }) => convert(target.value)}>
              <Options of={Intl.supportedValuesOf('currency').map((it) => [it, it])} />
            </select>
          </label>
        )}
        <WordField k="priced_per" of="contact segment" />
        {value.unit && (
          <>
            <WordField k="unit" of="talk_time work_time signed_in_time" required />
            <MoneyField k="price" per={TIMED} />
            <MoneyField k="monthly_minimum" />
            <SpanField k="increment" />
            <SpanField k="first_increment" fallback={incrementsOf(value)[1] / 1000} />
            {value.unit !== 'signed_in_time' && <PriceExample of={value} />}
            <p className="whole">
              <button
                type="button"
                className="link small"
                onClick={() => update(item, asTariff(value, words.option(textOf(value.unit))))}
              >
                {t('setup.contract.several')}
              </button>
            </p>
          </>
        )}
      </div>
      {!value.unit && <Tariff />}
    </>
  );
}

function Tariff(): ReactNode {
  const t = useText();
  const { item } = usePlace();
  const client = useSetup().item('company', item.companyId)?.value;
  const zero = `0.00 ${currencyOf(item)}`;
  const terms = partsOf(client?.terms).map((it): Option => [textOf(it.name), textOf(it.name)]);
  const codes = partsOf(client?.wrap_up_codes).map((it): Option => [textOf(it.code), textOf(it.meaning ?? it.code)]);
  return (
    <>
      <Rows
        k="prices"
        add={t('setup.contract.addPrice')}
        blank={{ name: '', measure: 'contacts', price: `${zero} each` }}
      >
        {(price) => <Price of={price} zero={zero} codes={codes} />}
      </Rows>
      <Rows k="fees" add={t('setup.contract.addFee')} blank={{ name: '', price: zero }}>
        {() => (
          <>
            <TextField k="name" required />
            <MoneyField k="price" />
            <CountField k="count" fallback={1} />
            <WordField k="due" of="monthly once" />
            <TickField k="prorated" />
          </>
        )}
      </Rows>
      <Rows
        k="surcharges"
        add={t('setup.contract.addSurcharge')}
        blank={{ name: '', added: '25 %', hours: ['sat-sun 00:00-24:00'] }}
      >
        {() => (
          <>
            <TextField k="name" required />
            <PercentField k="added" />
            <ReferenceField k="calendar" to="calendar" none="–" label={t('setup.contract.holidays')} />
            <WeekField k="hours" />
          </>
        )}
      </Rows>
      <Rows k="credits" add={t('setup.contract.addCredit')} blank={{ term: terms[0]?.[0] ?? '', per_point: '2 %' }}>
        {() => (
          <>
            <SelectField k="term" options={terms} />
            <PercentField k="per_point" />
            <PercentField k="max" />
            <TickField k="bonus" />
            <TickField k="whole_points" />
          </>
        )}
      </Rows>
      <div className="block pair">
        <Part at="minimum">
          <MoneyField k="amount" label={t('setup.contract.minimum')} />
          {item.value.minimum && <WordField k="period" of="month quarter" />}
        </Part>
        {item.value.credits && <PercentField k="credits_max" />}
        {item.value.surcharges && <WordField k="surcharges_combined" of="highest added" />}
      </div>
    </>
  );
}

function Price({ of, zero, codes }: { of: Fields; zero: string; codes: Option[] }): ReactNode {
  const t = useText();
  const { option } = useWords();
  const languageName = useLanguageName();
  const [price, measure] = [useBound(), useBound('measure')];
  const [timed, passed] = [textOf(of.measure).endsWith('_time'), of.measure === 'passed_costs'];
  // The other keys depend on what is measured, so they begin anew.
  const choose = (next: string) => {
    const amount = textOf(of.price).split(' ').slice(0, 2).join(' ') || zero;
    price.set({
      name: partOf(price.value).name,
      measure: next,
      price: next === 'passed_costs' ? undefined : `${amount} ${next.endsWith('_time') ? TIMED[0] : COUNTED[0]}`,
    });
  };
  const quantity = (k: string) =>
    timed ? <SpanField k={k} unit="minutes" /> : <TextField k={k} inputMode="numeric" />;
  return (
    <>
      <TextField k="name" required />
      <Labelled k="measure" bound={measure}>
        {(control) => (
          <select {...control} value={textOf(of.measure)} onChange={({ target }) => choose(target.value)}>
            <Options of={MEASURES.map((it) => [it, option(it)])} />
          </select>
        )}
      </Labelled>
      {passed ? <PercentField k="charged" fallback={100} /> : <MoneyField k="price" per={timed ? TIMED : COUNTED} />}
      {timed && <SpanField k="increment" fallback={1} />}
      {of.measure === 'interpreter_time' && (
        <TextsField
          k="languages"
          placeholder={t('setup.interpreter.otherLanguages')}
          hint={textsOf(of.languages).map(languageName).join(', ') || t('setup.interpreter.priceLanguages')}
          wide
        />
      )}
      {timed && <FirstSecondNotice of={of} />}
      {of.measure === 'contact_time' && <PriceExample of={of} />}
      {(textOf(of.measure).endsWith('results') || textsOf(of.wrap_up_codes).length > 0) && (
        <ChipsField k="wrap_up_codes" options={codes} />
      )}
      {!passed && (
        <More keys="counts first_increment short free queues bands">
          {timed && !OF_ONE_ACTIVITY.has(textOf(of.measure)) && (
            <ChipsField
              k="counts"
              options={ACTIVITIES.map((it) => [it, option(it)])}
              empty={t('setup.contract.usual')}
            />
          )}
          {timed && <SpanField k="first_increment" fallback={incrementsOf(of)[1] / 1000} />}
          {timed && <WordField k="rounding" of="up nearest" />}
          {![...OF_MESSAGES, ...OF_CAMPAIGNS].includes(textOf(of.measure)) && <SpanField k="short" />}
          {quantity('free')}
          <QueuesField />
          <Rows k="bands" add={t('setup.contract.addBand')} blank={{ price: zero }}>
            {() => (
              <>
                {quantity('above')}
                <MoneyField k="price" />
              </>
            )}
          </Rows>
          {of.bands && <WordField k="band_rule" of="graduated volume" />}
        </More>
      )}
    </>
  );
}
