/** The details of a seller or an invoiced client. */

import type { ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { TextField } from './Fields';
import { Part, useBound, valueAt } from './scope';

const useRussian = () => valueAt(useBound('address').value, ['country']) === 'RU';

/** A field that has a value stays, because that value is still printed. */
function FieldIf({ shown, k }: { shown: boolean; k: string }): ReactNode {
  const { value, saved } = useBound(k);
  return (shown || (value ?? saved) !== undefined) && <TextField k={k} />;
}

export function AddressFields({ seller = false }: { seller?: boolean }): ReactNode {
  const [t, russian] = [useText(), useRussian()];
  return (
    <>
      <Part at="address">
        <TextField k="country" placeholder={t('setup.party.country')} read={(it) => it.toUpperCase()} />
        <TextField k="postcode" />
        <TextField k="city" />
        <TextField k="street" />
      </Part>
      <FieldIf shown={!russian} k="vat_id" />
      <FieldIf shown={russian || seller} k="tax_number" />
      <FieldIf shown={russian} k="kpp" />
      <TextField k="registration" label={russian ? t('setup.party.ogrn') : undefined} />
      <TextField k="electronic_address" />
      <FieldIf shown={russian} k="signatory" />
      <FieldIf shown={russian} k="signatory_position" />
      <FieldIf shown={russian && seller} k="accountant" />
    </>
  );
}

export function AccountFields(): ReactNode {
  const [t, russian] = [useText(), useRussian()];
  return (
    <Part at="account">
      <TextField k="number" label={russian ? t('setup.party.account') : 'IBAN'} />
      <TextField k="bic" label={russian ? t('setup.party.bik') : 'BIC'} />
      <FieldIf shown={russian} k="bank" />
      <FieldIf shown={russian} k="correspondent" />
    </Part>
  );
}
