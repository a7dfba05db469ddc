/** The parts of an audit entry that have logins and ids, with names in their place. */

import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import type { Audited } from '../../../api/admin/audit';
import { usePersonNames } from '../../../api/admin/personNames';
import { documentsQuery } from '../../../api/billing/invoices';
import { ServerText, useText } from '../../../i18n/text';
import { useSetup } from '../changes/context';

export type Entry = NonNullable<Audited['entry']>;

/** The ids of records that have no name. Their kind stands for them. */
const UNNAMED = /^(ctc|dsp|exp|imp|inv|itm|lst|prp|thr|trl)_/;

export function Actor({ of: { actor, actorKind } }: { of: Entry }): ReactNode {
  const person = usePersonNames();
  // A key may be called like a login.
  const name = actorKind === 'key' ? actor : person(actor);
  return (
    <Link to="/setup/audit" search={{ actor }} data-row="" className="token unbroken" title={name}>
      {name || '–'}
    </Link>
  );
}

/** Looks up the names of definitions, and the numbers of the invoices that an entry is about. */
function useEntryNames({ companyId, subject, detail }: Entry): (id: string) => string {
  const { name } = useSetup();
  const enabled = companyId !== '' && `${subject} ${detail}`.includes('inv_');
  const { data } = useQuery({ ...documentsQuery(companyId), enabled, refetchInterval: false, staleTime: 60_000 });
  return (id) => data?.find((it) => it.invoiceId === id)?.number ?? name(id);
}

export function Detail({ of }: { of: Entry }): ReactNode {
  const [name, person] = [useEntryNames(of), usePersonNames()];
  const detail = of.detail.replaceAll(/(?<=(?:^|, )(?:added|changed|removed) person )[^\s,;]+/g, person);
  return (
    <p className="small quiet token">
      <ServerText of={detail} name={name} />
    </p>
  );
}

/** A contact leads to its page, and most other subjects to all entries about them. */
export function Subject({ of }: { of: Entry }): ReactNode {
  const { action, companyId, subject } = of;
  const [t, name, person] = [useText(), useEntryNames(of), usePersonNames()];
  if (!subject) return '–';
  if (action.startsWith('secret_')) {
    const [owner = '', ...key] = subject.split('.');
    return (
      <span className="token">
        {name(owner)} <code>{key.join('.')}</code>
      </span>
    );
  }
  const title = () => {
    if (/^revision \d+$/.test(subject)) return <ServerText of={subject} />;
    if (action.startsWith('key_')) return subject;
    if (/^(person|invitation)_/.test(action)) return person(subject);
    const kind = /^erasure_|_erased$/.test(action) ? 'erasure' : UNNAMED.exec(subject)?.[1];
    return kind && name(subject) === subject ? t('audit.record', { kind }) : name(subject);
  };
  return companyId && subject.startsWith('ctc_') ? (
    <Link to="/$company/calls/$contact" params={{ company: companyId, contact: subject }}>
      {title()}
    </Link>
  ) : (
    <Link to="/setup/audit" search={{ subject }} className="token">
      {title()}
    </Link>
  );
}
