import { useState, type ReactNode } from 'react';

import type { Particulars, Person, Role } from '../../../api/admin/access';
import { useNames } from '../../../api/names';
import { useAgents } from '../../../api/operator';
import { useSession } from '../../../app/session';
import type { MessageId } from '../../../i18n/languages';
import { useText } from '../../../i18n/text';
import { useSetup } from '../changes/context';
import { titleOf } from '../changes/edits';

export const ROLES: Record<Role, MessageId> = {
  ROLE_UNSPECIFIED: 'role.reader',
  ROLE_READER: 'role.reader',
  ROLE_MANAGER: 'role.manager',
  ROLE_AGENT: 'role.agent',
  ROLE_EVALUATOR: 'role.evaluator',
  ROLE_SUPERVISOR: 'role.supervisor',
  ROLE_ADMINISTRATOR: 'role.administrator',
};
const CHOICES = (Object.keys(ROLES) as Role[]).filter((it) => it !== 'ROLE_UNSPECIFIED');
const OF_CLIENT = new Set<Role>(['ROLE_READER', 'ROLE_MANAGER']);

/** Name, role, and what belongs to the role: companies, or the agent that the person is. */
export function PersonFields({ of }: { of?: Person }): ReactNode {
  const name = useNames();
  const t = useText();
  const { companies } = useSession();
  const teams = useSetup().items('team');
  const agents = useAgents().all ?? [];
  const [role, setRole] = useState<Role>(of?.role ?? 'ROLE_MANAGER');
  const supervises = role === 'ROLE_SUPERVISOR' || role === 'ROLE_EVALUATOR';
  // The stream may come after the dialog: the person's own agent is there at once.
  const ids = [...new Set([of?.agentId ?? '', ...agents.map((it) => it.agentId)])].filter(Boolean);
  return (
    <>
      <label>
        {t('people.name')}
        <input name="name" required maxLength={100} defaultValue={of?.name} autoComplete="off" />
      </label>
      <label>
        {t('people.role')}
        <select name="role" value={role} onChange={(event) => setRole(event.target.value as Role)}>
          {CHOICES.map((it) => (
            <option key={it} value={it}>
              {t(ROLES[it])}
            </option>
          ))}
        </select>
      </label>
      {(OF_CLIENT.has(role) || supervises) && (
        <fieldset>
          <legend>{t(supervises ? 'setup.access.limit' : 'people.sees')}</legend>
          {companies.map((it) => (
            <label key={it.companyId} className="choice">
              <input
                type="checkbox"
                name="companies"
                value={it.companyId}
                defaultChecked={of?.companies.includes(it.companyId)}
              />
              {it.companyName}
            </label>
          ))}
          {supervises &&
            teams.map((it) => (
              <label key={it.key} className="choice">
                <input type="checkbox" name="teams" value={it.key} defaultChecked={of?.teams.includes(it.key)} />
                {t('setup.kind.team')}: {titleOf(it)}
              </label>
            ))}
        </fieldset>
      )}
      {!OF_CLIENT.has(role) && (
        <label>
          {t('column.agent')}
          <select key={ids.length} name="agentId" defaultValue={of?.agentId} required={role === 'ROLE_AGENT'}>
            <option value="">–</option>
            {ids.map((it) => (
              <option key={it} value={it}>
                {name(it)}
              </option>
            ))}
          </select>
        </label>
      )}
      <label>
        {t('shell.language')}
        <select name="language" defaultValue={of?.language}>
          <option value="">{t('people.ownLanguage')}</option>
          <option value="en">English</option>
          <option value="ru">Русский</option>
        </select>
      </label>
      <label>
        {t('people.subject')}
        <input
          name="subject"
          maxLength={300}
          defaultValue={of?.subject}
          placeholder={t('people.subjectFormat')}
          autoComplete="off"
        />
      </label>
    </>
  );
}

export function particularsIn(fields: FormData): Particulars {
  const text = (name: string) => String(fields.get(name) ?? '').trim();
  return {
    name: text('name'),
    role: text('role') as Role,
    companies: fields.getAll('companies').map(String),
    teams: fields.getAll('teams').map(String),
    agentId: text('agentId'),
    language: text('language'),
    subject: text('subject'),
  };
}
