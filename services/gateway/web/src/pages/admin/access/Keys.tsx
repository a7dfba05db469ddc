import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useMemo, type ReactNode } from 'react';

import { addKey, keysQuery, revokeKey, rotateKey, type Key } from '../../../api/admin/access';
import { useNames } from '../../../api/names';
import { useSession } from '../../../app/session';
import { sortedByName } from '../../../format/text';
import { dateOf, startOfDay } from '../../../format/time';
import { useFormats, useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import type { Column } from '../../../parts/DataTable';
import { Late } from '../../../parts/Late';
import { DayField } from '../../../parts/LazyDateField';
import { Rows } from '../../../parts/Rows';
import type { Secret } from './Once';

const HOUR_MS = 3_600_000;

/** Keys of programs, with their last use. */
export function Keys({ show }: { show: (secret: Secret) => void }): ReactNode {
  const name = useNames();
  const t = useText();
  const { moment, date } = useFormats();
  const read = useQuery(keysQuery);
  const columns = useMemo((): Column<Key>[] => {
    return [
      { id: 'name', title: t('keys.name'), cell: (it) => <b>{it.name}</b>, by: (it) => it.name },
      {
        id: 'sees',
        title: t('people.sees'),
        cell: (it) => (it.companyId ? name(it.companyId) : t('people.everything')),
      },
      {
        id: 'used',
        title: t('keys.used'),
        cell: (it) => (it.lastUsedAtMs === '0' ? t('keys.unused') : `${moment(it.lastUsedAtMs)}, ${it.lastAddress}`),
        by: (it) => Number(it.lastUsedAtMs),
        wide: true,
      },
      {
        id: 'ends',
        title: t('keys.ends'),
        cell: (it) => (it.expiresAtMs === '0' ? '–' : date(it.expiresAtMs)),
        by: (it) => Number(it.expiresAtMs),
        wide: true,
      },
      { id: 'deeds', title: '', cell: (it) => <Deeds of={it} show={show} />, figure: true },
    ];
  }, [t, name, moment, date, show]);
  return (
    <>
      <Rows
        title={t('keys.title')}
        none={read.data ? t('keys.none') : ''}
        columns={columns}
        rows={sortedByName(read.data ?? [], (it) => it.name)}
        id={(it) => it.name}
      />
      <Late of={read} />
      <p className="foot">
        <AddKey show={show} />
      </p>
    </>
  );
}

function AddKey({ show }: { show: (secret: Secret) => void }): ReactNode {
  const t = useText();
  const { companies } = useSession();
  const { zone } = useFormats();
  const queries = useQueryClient();
  const add = async (fields: FormData) => {
    const [name, last] = [String(fields.get('name')).trim(), dateOf(String(fields.get('last')))];
    const expiresAtMs = last ? String(startOfDay(last.add({ days: 1 }), zone)) : '0';
    const { secret } = await addKey({ name, companyId: String(fields.get('company')), expiresAtMs });
    show({ title: t('keys.secret', { name }), text: secret });
    await queries.invalidateQueries(keysQuery);
  };
  return (
    <Action title={t('keys.add')} act={(_, fields) => add(fields)} signed={false}>
      <label>
        {t('keys.nameIt')}
        <input name="name" required maxLength={100} autoComplete="off" />
      </label>
      <label>
        {t('people.sees')}
        <select name="company">
          {companies.map((it) => (
            <option key={it.companyId} value={it.companyId}>
              {it.companyName}
            </option>
          ))}
          <option value="">{t('people.everything')}</option>
        </select>
      </label>
      <DayField label={t('keys.last')} name="last" />
    </Action>
  );
}

function Deeds({ of, show }: { of: Key; show: (secret: Secret) => void }): ReactNode {
  const t = useText();
  const queries = useQueryClient();
  const rotate = async (fields: FormData) => {
    const { secret } = await rotateKey(of.name, String(Number(fields.get('hours')) * HOUR_MS));
    show({ title: t('keys.secret', { name: of.name }), text: secret });
    await queries.invalidateQueries(keysQuery);
  };
  const revoke = async () => {
    await revokeKey(of.name);
    await queries.invalidateQueries(keysQuery);
  };
  return (
    <div className="acts deeds">
      <Action
        title={t('keys.rotate')}
        about={of.name}
        effect={t('keys.rotateEffect')}
        act={(_, fields) => rotate(fields)}
        signed={false}
      >
        <label>
          {t('keys.overlap')}
          <input name="hours" type="number" min={0} max={720} defaultValue={24} required />
        </label>
      </Action>
      <Action title={t('keys.revoke')} about={of.name} effect={t('keys.revokeEffect')} act={revoke} signed={false} />
    </div>
  );
}
