import { useQueryClient } from '@tanstack/react-query';
import { Link, useNavigate } from '@tanstack/react-router';
import { useMemo, type ReactNode } from 'react';

import { addPerson, invite, peopleQuery, type Person } from '../../../api/admin/access';
import { usePublicAddress } from '../../../api/admin/installation';
import { useNames } from '../../../api/names';
import { sortedByName } from '../../../format/text';
import { useFormats, useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { DataTable, type Column } from '../../../parts/DataTable';
import type { Secret } from './Once';
import { useSetup } from '../changes/context';
import { particularsIn, PersonFields, ROLES } from './PersonFields';

/** Everybody who signs in, with what each sees. A name leads to the person. */
export function People({ of, chosen }: { of: Person[]; chosen: string | undefined }): ReactNode {
  const name = useNames();
  const nameInSetup = useSetup().name;
  const t = useText();
  const { moment } = useFormats();
  const columns = useMemo((): Column<Person>[] => {
    const sees = (it: Person) => {
      const limits = [...it.companies.map(name), ...it.teams.map(nameInSetup)];
      if (limits.length > 0) return limits.join(', ');
      return it.agentId ? name(it.agentId) : t('people.everything');
    };
    return [
      {
        id: 'name',
        title: t('people.name'),
        cell: (it) => (
          <Link to="/setup/access" search={{ person: it.login }} data-row="" resetScroll={false}>
            {it.name}
          </Link>
        ),
        by: (it) => it.name,
      },
      {
        id: 'login',
        title: t('signin.login'),
        cell: (it) => <code>{it.login}</code>,
        by: (it) => it.login,
        wide: true,
      },
      { id: 'role', title: t('people.role'), cell: (it) => t(ROLES[it.role]), by: (it) => it.role },
      { id: 'sees', title: t('people.sees'), cell: sees, by: sees, wide: true },
      {
        id: 'last',
        title: t('people.last'),
        cell: (it) =>
          it.lastSignedInAtMs === '0'
            ? t(it.protected || it.subject ? 'people.never' : 'people.invited')
            : moment(it.lastSignedInAtMs),
        by: (it) => Number(it.lastSignedInAtMs),
        figure: true,
      },
    ];
  }, [t, name, nameInSetup, moment]);
  return (
    <section>
      <h2>{t('people.title', { count: of.length })}</h2>
      <DataTable
        label={t('people.people')}
        columns={columns}
        rows={sortedByName(of, (it) => it.name || it.login)}
        id={(it) => it.login}
        selected={chosen}
      />
    </section>
  );
}

/** Makes a person, and the link with which the person chooses a password. */
export function AddPerson({ show }: { show: (secret: Secret) => void }): ReactNode {
  const address = usePublicAddress();
  const t = useText();
  const queries = useQueryClient();
  const navigate = useNavigate();
  const add = async (fields: FormData) => {
    const login = String(fields.get('login')).trim().toLowerCase();
    const particulars = particularsIn(fields);
    await addPerson(login, particulars);
    await queries.invalidateQueries(peopleQuery);
    await navigate({ to: '/setup/access', search: { person: login } });
    // Others sign in with their identity provider.
    if (!particulars.subject)
      show({ title: t('people.link', { name: particulars.name }), text: await invite(login, address) });
  };
  return (
    <Action title={t('people.add')} act={(_, fields) => add(fields)} signed={false} main>
      <label>
        {t('people.login')}
        <input name="login" required maxLength={100} autoComplete="off" autoCapitalize="none" spellCheck={false} />
      </label>
      <PersonFields />
    </Action>
  );
}
