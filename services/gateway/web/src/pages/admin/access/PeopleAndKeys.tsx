import './access.css';

import { useQuery } from '@tanstack/react-query';
import { useSearch } from '@tanstack/react-router';
import { useState, type ReactNode } from 'react';

import { peopleQuery } from '../../../api/admin/access';
import { absent } from '../../../api/problem';
import { Missing } from '../../../app/routes/Missing';
import { useTitle } from '../../../app/title';
import { useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { ChosenPerson } from './ChosenPerson';
import { InviteButton } from './InviteButton';
import { Keys } from './Keys';
import { AddPerson, People } from './People';
import { Once, type Secret } from './Once';

/** Who gets in: people with their roles, and keys of programs. */
export function PeopleAndKeys(): ReactNode {
  const t = useText();
  useTitle(t('nav.keys'));
  const { person } = useSearch({ from: '/administrator/setup/access' });
  const read = useQuery(peopleQuery);
  const [secret, setSecret] = useState<Secret | null>(null);
  if (absent(read.error)) return <Missing />;
  const chosen = read.data?.find((it) => it.login === person);
  return (
    <main id="main" className="page access">
      <div className="heading">
        <h1>{t('nav.keys')}</h1>
        <div className="acts">
          <InviteButton title={t('invite.all')} />
          <AddPerson show={setSecret} />
        </div>
      </div>
      <Late of={read} />
      {secret && <Once of={secret} done={() => setSecret(null)} />}
      <div className={chosen ? 'with-chosen' : ''}>
        {read.data && <People of={read.data} chosen={person} />}
        {chosen && <ChosenPerson key={chosen.login} of={chosen} show={setSecret} />}
      </div>
      <Keys show={setSecret} />
    </main>
  );
}
