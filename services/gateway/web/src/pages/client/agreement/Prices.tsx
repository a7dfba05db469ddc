import type { ReactNode } from 'react';

import type { Price } from '../../../api/billing/contracts';
import { useNames, useResultNames } from '../../../api/names';
import type { MessageId } from '../../../i18n/languages';
import { useFormats, useLanguageName, useText } from '../../../i18n/text';
import { useActivityText } from '../../../report/billing/activities';
import { useLineText } from '../../../report/billing/lineText';
import { Clauses } from './Clauses';

/** A contract with one price does not name it: the server gives it the name of its unit. */
const UNITS: Record<string, MessageId> = {
  talk_time: 'line.talkTime',
  work_time: 'line.workTime',
  signed_in_time: 'line.signedInTime',
};

const MEASURES: Record<Price['measure'], MessageId | null> = {
  MEASURE_UNSPECIFIED: null,
  MEASURE_CONTACT_TIME: 'price.contactTime',
  MEASURE_TEAM_TIME: 'price.teamTime',
  MEASURE_AUTOMATED_TIME: 'price.automatedTime',
  MEASURE_BOT_TIME: 'price.botTime',
  MEASURE_INTERPRETER_TIME: 'price.interpreterTime',
  MEASURE_CONTACTS: 'price.contacts',
  MEASURE_RESULTS: 'price.results',
  MEASURE_MESSAGES: 'price.messages',
  MEASURE_OVERFLOW_CALLS: 'price.overflowCalls',
  MEASURE_PASSED: 'price.passed',
  MEASURE_AGENT_MESSAGES: 'price.agentMessages',
  MEASURE_CUSTOMER_MESSAGES: 'price.customerMessages',
  MEASURE_BOT_MESSAGES: 'price.botMessages',
  MEASURE_CONVERSATIONS: 'price.conversations',
  MEASURE_ATTEMPTS: 'price.attempts',
  MEASURE_LEADS: 'price.leads',
  MEASURE_REACHED: 'price.reached',
  MEASURE_LEAD_RESULTS: 'price.leadResults',
};

const timed = (price: Price) => price.perMs !== '0';

/** Each price of a contract with its bands, and every rule that decides what it counts. */
export function Prices({ company, of, currency }: { company: string; of: Price[]; currency: string }): ReactNode {
  const t = useText();
  const rules = usePriceRules(company, currency);
  const clauses = of.map((price) => {
    const unit = UNITS[price.name];
    return { name: unit ? t(unit) : price.name, value: <Rates of={price} currency={currency} />, rules: rules(price) };
  });
  return <Clauses title={t('prices.title')} of={clauses} />;
}

function Rates({ of, currency }: { of: Price; currency: string }): ReactNode {
  const t = useText();
  const { price: money, number, shortPercent } = useFormats();
  const text = useLineText(currency);
  if (of.measure === 'MEASURE_PASSED')
    return t('price.ofCosts', { share: shortPercent(of.passedBasisPoints / 10_000) });
  const perSeconds = String(Number(of.perMs) / 1000);
  const rate = (amount: Price['price']) => {
    const price = money(amount?.amountMicros ?? '0', currency);
    if (timed(of)) return text.timePrice(price, perSeconds);
    return of.perCount > 1 ? t('line.per', { price, per: number(of.perCount) }) : t('price.each', { price });
  };
  return (
    <ul>
      <li>
        <b>{rate(of.price)}</b>
      </li>
      {of.bands.map((band) => {
        const above = timed(of) ? text.time(BigInt(band.aboveMs), perSeconds) : number(band.aboveCount);
        const flat = band.flat && band.flat.amountMicros !== '0' && money(band.flat.amountMicros, currency);
        return (
          <li key={above}>
            {t('price.band', { above, rate: rate(band.price) })}
            {flat && t('price.flat', { amount: flat })}
          </li>
        );
      })}
    </ul>
  );
}

function usePriceRules(company: string, currency: string): (price: Price) => (string | false)[] {
  const t = useText();
  const { list, number } = useFormats();
  const { time } = useLineText(currency);
  const [name, result, activities] = [useNames(company), useResultNames(company), useActivityText()];
  const languageName = useLanguageName();
  const seconds = (ms: string) => time(BigInt(ms), '1');
  const whenSet = (id: MessageId, ms: string) => ms !== '0' && t(id, { time: seconds(ms) });
  const increments = ({ steps }: Price) => {
    if (!steps) return [];
    const rounding = steps.rounding === 'ROUNDING_NEAREST' ? 'price.roundedNearest' : 'price.roundedUp';
    return [
      whenSet('price.firstIncrement', steps.firstMs),
      Number(steps.nextMs) > 1 && t(rounding, { time: seconds(steps.nextMs) }),
      steps.seconds === 'SECONDS_DOWN' && t('price.secondsDown'),
      steps.seconds === 'SECONDS_UP' && t('price.secondsUp'),
    ];
  };
  return (it) => {
    const measure = MEASURES[it.measure];
    const byContact = it.measure === 'MEASURE_CONTACT_TIME';
    return [
      measure !== null && t(measure),
      timed(it) && it.activities.length > 0 && t('price.counts', { what: activities(it.activities) }),
      it.measure === 'MEASURE_INTERPRETER_TIME' &&
        t(it.languages.length > 0 ? 'price.languages' : 'price.otherLanguages', {
          languages: list(it.languages.map(languageName)),
        }),
      it.queues.length > 0 && t('price.queues', { queues: list(it.queues.map(name)) }),
      it.wrapUpCodes.length > 0 && t('price.codes', { results: list(it.wrapUpCodes.map(result)) }),
      ...(timed(it) ? increments(it) : []),
      whenSet('price.after', it.afterMs),
      whenSet('price.lengthMax', it.lengthMsMax),
      whenSet('price.short', it.shortMs),
      it.shortCountMax > 0 && t('price.shortMax', { count: number(it.shortCountMax) }),
      it.freeMs !== '0' && t('price.free', { quantity: time(BigInt(it.freeMs), String(Number(it.perMs) / 1000)) }),
      it.freeCount > 0 && t('price.free', { quantity: number(it.freeCount) }),
      it.bands.length > 0 && t(it.bandRule === 'BAND_RULE_VOLUME' ? 'price.volume' : 'price.graduated'),
      it.bands.length > 0 &&
        (it.freeMs !== '0' || it.freeCount > 0) &&
        t(it.bandsCountFree ? 'price.bandsWithFree' : 'price.bandsWithoutFree'),
      byContact && t(it.simultaneous === 'SIMULTANEOUS_EACH' ? 'price.simultaneousEach' : 'price.simultaneousShared'),
      timed(it) && t(it.boundary === 'BOUNDARY_START' ? 'price.boundaryStart' : 'price.boundarySplit'),
    ];
  };
}
