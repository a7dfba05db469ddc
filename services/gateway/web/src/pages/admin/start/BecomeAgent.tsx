import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { useRef, type ReactNode } from 'react';

import { changePerson, type Person } from '../../../api/admin/access';
import { applyChangeSet, DIRECTORY } from '../../../api/admin/configuration';
import { sessionQuery } from '../../../api/session';
import { useSession } from '../../../app/session';
import { useText } from '../../../i18n/text';
import { Refusal, Why } from '../../../parts/Why';
import { session } from '../../../session/key';
import { add, textOf, wire, type Edit, type Fields } from '../changes/edits';

const SESSION_POLL_MS = 500;

/** Makes the signed-in administrator an agent. It takes effect at once, because no change set may edit an administrator. */
export function BecomeAgent({ people, newAgent }: { people: Person[]; newAgent: (name: string) => Fields }): ReactNode {
  const t = useText();
  const [who, queries] = [useSession(), useQueryClient()];
  // The session has no login, so the name must identify the person. The session of a key has no expiry.
  const named = people.filter((it) => it.role === 'ROLE_ADMINISTRATOR' && it.name === who.name);
  const self = who.expiresAtMs && named.length === 1 ? named[0] : undefined;
  // The gateway learns of the change a moment after directory.
  useQuery({
    ...sessionQuery(session.now()),
    refetchInterval: self?.agentId && !who.agentId ? SESSION_POLL_MS : false,
  });
  // A second try must not add a second agent.
  const agentId = useRef('');
  const becoming = useMutation({
    mutationFn: async ({ login, name, role, companies, teams, language, subject }: Person) => {
      agentId.current ||= await applyAgent(newAgent(name));
      await changePerson(login, { name, role, companies, teams, language, subject, agentId: agentId.current });
    },
    onSettled: () => Promise.all([DIRECTORY, 'people'].map((key) => queries.invalidateQueries({ queryKey: [key] }))),
  });
  if (!self || self.agentId) return null;
  return (
    <>
      <button type="button" className="link" disabled={becoming.isPending} onClick={() => becoming.mutate(self)}>
        {t('start.agents.self')}
      </button>{' '}
      {becoming.error && (
        <span role="alert" className="missed">
          <Why of={becoming.error} />
        </span>
      )}
    </>
  );
}

/** Applies one new agent, apart from the pending changes, and returns its id. */
async function applyAgent(agent: Fields): Promise<string> {
  const [edits, key] = [new Map<string, Edit>(), textOf(agent.id)];
  add(edits, { kind: 'agent', key }, agent);
  const { plan } = await applyChangeSet({ edits: wire(edits) });
  if (plan?.problems[0]) throw new Refusal(plan.problems[0].reason);
  return key;
}
