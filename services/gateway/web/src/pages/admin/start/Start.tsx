import './start.css';

import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { lazy, Suspense, useMemo, type ReactNode } from 'react';

import { peopleQuery } from '../../../api/admin/access';
import { installationQuery } from '../../../api/admin/installation';
import { newestQuery, type ContactFilter } from '../../../api/reports/reporting';
import { useTitle } from '../../../app/title';
import { Text, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { useSetup } from '../changes/context';
import { textOf } from '../changes/edits';
import { ReviewButton } from '../changes/Review';
import { useAddress } from '../lists/address';
import { AgentsStep } from './AgentsStep';
import { BackupStep } from './BackupStep';
import { ChatStep } from './ChatStep';
import { checklist, inventoryOf, STEPS } from './checklist';
import { ClientStep, ContractStep } from './ClientSteps';
import { SectionLink, Step } from './Step';
import { LineStep, QueueStep } from './VoiceSteps';

const TestCall = lazy(() => import('./TestCall'));

const POLL_MS = 3000;
const KINDS = ['company', 'agent', 'queue', 'flow', 'number', 'inbox', 'contract'] as const;
const VIEWS = {
  client: ClientStep,
  agents: AgentsStep,
  queue: QueueStep,
  line: LineStep,
  chat: ChatStep,
  contract: ContractStep,
  backup: BackupStep,
};

/** The checklist from an empty cluster to the first invoice, for the chosen client or the first one. */
export function Start(): ReactNode {
  const t = useText();
  useTitle(t('start.title'));
  const { saved, items, item, revision, read } = useSetup();
  const [{ client = '' }] = useAddress();
  const clientId = (item('company', client) ?? items('company')[0])?.key ?? '';
  const applied = useMemo(() => inventoryOf([...saved.values()], clientId), [saved, clientId]);
  const drafted = useMemo(() => inventoryOf(KINDS.flatMap(items), clientId), [items, clientId]);
  const people = useQuery(peopleQuery).data;
  const backup = useQuery(installationQuery).data;
  const calls = useAnyContact(applied.client?.key, { channel: 'voice', outcome: 'answered' });
  const chats = useAnyContact(applied.chat?.companyId, { queueId: textOf(applied.chat?.value.queue) });
  const states = checklist({ applied, drafted, people, backup, callAnswered: calls.data, chatArrived: chats.data });
  const doneCount = STEPS.filter((it) => states[it] === 'done').length;
  const next = STEPS.find((it) => states[it] === 'open' || states[it] === 'configured');
  const advice = () => {
    const routed = !next || STEPS.indexOf(next) > STEPS.indexOf('line');
    if (routed && Object.values(states).includes('pending')) return t('start.next.apply');
    if (routed && calls.data === false) return t('start.next.call');
    return t(next ? `start.next.${next}` : doneCount === STEPS.length ? 'start.next.none' : 'start.title');
  };
  return (
    <main id="main" className="start-page">
      <div className="pane column">
        <header className="heading">
          <h1 className="large">{revision ? advice() : t('start.title')}</h1>
          <p className="quiet">{revision && t('start.progress', { count: doneCount, total: STEPS.length })}</p>
          <ReviewButton />
        </header>
        <Late of={[calls, chats].find((it) => it.error) ?? read} />
        <ol key={clientId} className="checklist">
          {STEPS.map((name) => {
            const View = VIEWS[name];
            return (
              <Step key={name} name={name} state={revision ? states[name] : 'unknown'} current={name === next}>
                {revision && <View {...drafted} state={states[name]} />}
              </Step>
            );
          })}
        </ol>
        <p className="small quiet kept-note">
          <Text
            id="start.later"
            values={{
              mail: <SectionLink kind="inbox">{t('start.later.mail')}</SectionLink>,
              menu: <SectionLink kind="flow">{t('start.later.menu')}</SectionLink>,
              access: <Link to="/setup/access">{t('start.later.access')}</Link>,
            }}
          />
        </p>
      </div>
      <aside className="pane column test-call" aria-labelledby="test-call-title">
        <h2 id="test-call-title">{t('testCall.title')}</h2>
        <Suspense>{revision && <TestCall key={clientId} applied={applied} drafted={drafted} />}</Suspense>
      </aside>
    </main>
  );
}

/** Whether a client has had such a contact. It asks until there is one. */
function useAnyContact(clientId: string | undefined, filter: ContactFilter) {
  return useQuery({
    ...newestQuery(clientId ?? '', 1, 0, filter),
    enabled: clientId !== undefined,
    refetchInterval: ({ state }) => (state.data?.contacts.length && !state.error ? false : POLL_MS),
    select: ({ contacts }) => contacts.length > 0,
  });
}
