import type { ReactNode } from 'react';

import type { Found } from '../../../api/admin/privacy';
import { phone } from '../../../format/names';
import { compareNames } from '../../../format/text';
import { useFormats, useText } from '../../../i18n/text';
import type { Column } from '../../../parts/DataTable';
import { Rows } from '../../../parts/Rows';

interface Props {
  found: Found;
  disabled: boolean;
  /** Called with all chosen addresses but the typed one. */
  choose: (otherAddresses: string[]) => void;
}

type Row = Found['addresses'][number];

const JOINS = {
  contact: 'privacy.byContact',
  lead: 'privacy.byLead',
  link: 'privacy.byLink',
  message: 'privacy.byMessage',
} as const;

/** The addresses that may be the person's, for the officer to choose from. */
export function JoinedAddresses({ found, disabled, choose }: Props): ReactNode {
  const t = useText();
  const { number } = useFormats();
  const [typed, ...others] = found.addresses;
  const toggle = (address: string) =>
    choose(others.filter((it) => it.chosen !== (it.address === address)).map((it) => it.address));
  // The answer has the chosen ones first. In that order, a row would move away when it is ticked.
  const rows = [typed ?? [], others.toSorted((one, other) => compareNames(one.address, other.address))].flat();
  const joinedBy = (it: Row) => {
    const join = JOINS[it.joinedBy as keyof typeof JOINS];
    return join ? t(join, { address: phone(it.joinedWith) }) : '–';
  };
  const tick = (it: Row) => (
    <label className="tick">
      <input
        type="checkbox"
        checked={it.chosen}
        disabled={it === typed}
        onChange={() => disabled || toggle(it.address)}
      />
      {phone(it.address)}
    </label>
  );
  const count = (field: 'contactCount' | 'threadCount' | 'leadCount') => (it: Row) =>
    it.searched ? number(it[field]) : '?';
  const columns: Column<Row>[] = [
    { id: 'address', title: t('privacy.addressTitle'), cell: tick },
    { id: 'sender', title: t('privacy.sender'), cell: (it) => it.name || '–' },
    { id: 'subject', title: t('privacy.subject'), cell: (it) => it.subject || '–' },
    { id: 'joined', title: t('privacy.joinedBy'), cell: joinedBy, wide: true },
    { id: 'contacts', title: t('privacy.contacts'), cell: count('contactCount'), figure: true },
    { id: 'threads', title: t('privacy.threads'), cell: count('threadCount'), figure: true, wide: true },
    { id: 'leads', title: t('privacy.leads'), cell: count('leadCount'), figure: true, wide: true },
  ];
  return (
    <>
      <Rows title={t('privacy.addresses')} none="" columns={columns} rows={rows} id={(it) => it.address} />
      <p className="quiet">{t('privacy.addressesLead')}</p>
      {found.addressesTruncated && <p className="late">{t('privacy.moreAddresses')}</p>}
    </>
  );
}
