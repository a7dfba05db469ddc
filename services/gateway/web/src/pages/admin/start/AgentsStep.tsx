import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { lazy, Suspense, useState, type ReactNode } from 'react';

import { peopleQuery } from '../../../api/admin/access';
import { useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { Late } from '../../../parts/Late';
import { Refusal } from '../../../parts/Why';
import { useSetup } from '../changes/context';
import { add, textOf, type Fields } from '../changes/edits';
import { blank } from '../lists/blanks';
import { BecomeAgent } from './BecomeAgent';
import { CHAT_RULE } from './ChatStep';
import { useAdd, type StepProps } from './Step';

const Invitations = lazy(() => import('../access/Invitations'));

export function AgentsStep({ agents }: StepProps): ReactNode {
  const t = useText();
  const [setup, addItem] = [useSetup(), useAdd()];
  const people = useQuery(peopleQuery);
  const [invited, setInvited] = useState<string[]>();
  const seated = people.data?.filter((it) => it.agentId);
  const signedIn = seated?.filter((it) => Number(it.lastSignedInAtMs) > 0).length ?? '–';
  const absent = seated?.filter((it) => !it.protected && !it.subject && !Number(it.lastSignedInAtMs)) ?? [];
  const newAgent = (name: string): Fields => ({
    ...blank(setup, 'agent', name, ''),
    channels: [{ channel: 'voice' }, CHAT_RULE],
  });
  const addColleague = async (form: FormData) => {
    const [name, login] = [String(form.get('name')).trim(), String(form.get('login')).toLowerCase()];
    if (setup.items('person').some((it) => it.value.login === login)) throw new Refusal(t('start.agents.taken'));
    const fields = newAgent(name);
    const agent = textOf(fields.id);
    addItem('agent', fields);
    setup.change((edits) => add(edits, { kind: 'person', key: agent }, { login, name, role: 'agent', agent }));
  };
  return (
    <>
      <p>
        {agents.length > 0 ? t('start.agents.has', { count: agents.length, signedIn }) : t('start.agents.none')}{' '}
        <BecomeAgent people={people.data ?? []} newAgent={newAgent} />
      </p>
      <div className="acts">
        {absent.length > 0 && (
          <button type="button" onClick={() => setInvited(absent.map((it) => it.login))}>
            {t('start.agents.invite', { count: absent.length })}
          </button>
        )}
        <Action
          title={t('setup.agents.add')}
          effect={t('start.agents.effect')}
          signed={false}
          act={(_, form) => addColleague(form)}
        >
          <label>
            {t('people.name')}
            <input name="name" required pattern=".*\S.*" maxLength={100} autoComplete="off" />
          </label>
          <label>
            {t('start.agents.mail')}
            <input name="login" type="email" required autoComplete="off" />
          </label>
        </Action>
        <Link className="file" to="/setup/import">
          {t('start.agents.import')}
        </Link>
      </div>
      <Late of={people} />
      <Suspense>{invited && <Invitations logins={invited} onClose={() => setInvited(undefined)} />}</Suspense>
    </>
  );
}
