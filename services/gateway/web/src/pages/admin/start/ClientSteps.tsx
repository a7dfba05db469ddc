/** The steps about the first client and what it pays. */

import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { useLanguage } from '../../../app/shell/Language';
import { readAmount } from '../../../format/typed';
import { useFormats, useText } from '../../../i18n/text';
import { Refusal } from '../../../parts/Why';
import { useSetup } from '../changes/context';
import { textOf, titleOf } from '../changes/edits';
import { Options } from '../fields/Fields';
import { blank } from '../lists/blanks';
import { SectionLink, StepField, StepForm, useAdd, type StepProps } from './Step';

export function ClientStep({ client }: StepProps): ReactNode {
  const t = useText();
  const [setup, add] = [useSetup(), useAdd()];
  const operator = textOf(setup.items('operator')[0]?.value.name);
  return client ? (
    <>
      <p>{t('start.client.has', { operator, client: titleOf(client) })}</p>
      <div className="acts">
        <SectionLink kind="company" id={client.key}>
          {t('start.change')}
        </SectionLink>
      </div>
    </>
  ) : (
    <>
      <p>{t('start.client.none')}</p>
      <StepForm
        button={t('setup.client.add')}
        act={(text) => add('company', blank(setup, 'company', text('name'), ''))}
      >
        <StepField name="name" label={t('start.client.name')} />
      </StepForm>
    </>
  );
}

export function ContractStep({ client, contract, state }: StepProps): ReactNode {
  const t = useText();
  const { mark } = useFormats();
  const { language } = useLanguage();
  const [setup, add] = [useSetup(), useAdd()];
  if (!client) return <p>{t('start.needsClient')}</p>;
  if (contract) {
    return (
      <>
        <p>{t('start.contract.has')}</p>
        <div className="acts">
          {state === 'done' && (
            <Link to="/$company/invoices/$month" params={{ company: client.key, month: 'running' }}>
              {t('start.contract.invoice')}
            </Link>
          )}
          <SectionLink kind="company" id={client.key}>
            {t('start.contract.more')}
          </SectionLink>
          <SectionLink kind="operator">{t('setup.party.ours')}</SectionLink>
          <SectionLink kind="company" id={client.key}>
            {t('setup.party.theirs')}
          </SectionLink>
        </div>
      </>
    );
  }
  const create = (text: string, currency: string) => {
    const read = readAmount(text, currency, mark);
    if ('problem' in read) throw new Refusal(t(`amount.${read.problem}`, { text, currency }));
    if (read.decimal.startsWith('-')) throw new Refusal(t('amount.negative', { text }));
    const price = `${read.decimal} ${currency} per minute`;
    const prices = [{ name: t('setup.contract.firstPrice'), measure: 'contact_time', price }];
    add('contract', { ...blank(setup, 'contract', titleOf(client), client.key), prices }, client.key);
  };
  return (
    <>
      <p>{t('start.contract.none')}</p>
      <StepForm button={t('setup.client.addContract')} act={(text) => create(text('price'), text('currency'))}>
        <StepField name="price" label={t('start.contract.price')} />
        <select
          name="currency"
          aria-label={t('setup.contract.currency')}
          defaultValue={language === 'ru' ? 'RUB' : 'EUR'}
        >
          <Options of={Intl.supportedValuesOf('currency').map((it) => [it, it])} />
        </select>
      </StepForm>
    </>
  );
}
