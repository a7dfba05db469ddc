import { useQueryClient } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { changePerson, invite, peopleQuery, removePerson, signPersonOut, type Person } from '../../../api/admin/access';
import { usePublicAddress } from '../../../api/admin/installation';
import { useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { InviteButton } from './InviteButton';
import type { Secret } from './Once';
import { particularsIn, PersonFields, ROLES } from './PersonFields';

/** One person, and what an administrator can do for it or with it. */
export function ChosenPerson({ of, show }: { of: Person; show: (secret: Secret) => void }): ReactNode {
  const address = usePublicAddress();
  const t = useText();
  const queries = useQueryClient();
  const then = async (deed: Promise<unknown>) => {
    await deed;
    await queries.invalidateQueries(peopleQuery);
  };
  return (
    <section className="chosen" aria-label={of.name}>
      <h2>{of.name}</h2>
      <p className="quiet">
        {t(ROLES[of.role])}, <code>{of.login}</code>
      </p>
      {of.kept && <p className="small quiet">{t('people.kept')}</p>}
      <div className="acts">
        <Action
          title={t('people.change')}
          act={(_, fields) => then(changePerson(of.login, particularsIn(fields)))}
          signed={false}
        >
          <PersonFields of={of} />
        </Action>
        {!of.subject && <InviteButton title={t('invite.some')} logins={[of.login]} />}
        <Action
          title={t('people.invite')}
          effect={t('people.inviteEffect')}
          act={async () => show({ title: t('people.link', { name: of.name }), text: await invite(of.login, address) })}
          signed={false}
        />
        <Action
          title={t('people.signOut')}
          effect={t('people.signOutEffect')}
          act={() => then(signPersonOut(of.login))}
          signed={false}
        />
        <Action
          title={t('people.remove')}
          effect={t('people.removeEffect', { name: of.name })}
          act={() => then(removePerson(of.login))}
          signed={false}
        />
      </div>
      <p className="small">
        <Link to="/setup/audit" search={{ actor: of.login }}>
          {t('people.audit')}
        </Link>
      </p>
    </section>
  );
}
