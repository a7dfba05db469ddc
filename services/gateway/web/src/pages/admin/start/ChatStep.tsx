import { lazy, Suspense, type ReactNode } from 'react';

import { useLanguage } from '../../../app/shell/Language';
import { useText } from '../../../i18n/text';
import { Refusal } from '../../../parts/Why';
import { hasVoice, rulesOf } from '../agents/channels';
import { useSetup } from '../changes/context';
import { idOf, partOf, set, textOf, textsOf, titleOf, type Item } from '../changes/edits';
import { serves } from '../fields/Skills';
import { readableOrigin } from '../fields/domain';
import { blank, inboxParts } from '../lists/blanks';
import { originsOf } from './site';
import { SectionLink, StepField, StepForm, useAdd, type StepProps } from './Step';

const ChatEmbed = lazy(() => import('./ChatEmbed'));

/** Calls interrupt chats, because a new cluster may have only one agent. */
export const CHAT_RULE = { channel: 'chat', capacity: 3, interrupted_by: ['voice'] };

export function ChatStep({ client, chat, agents, state }: StepProps): ReactNode {
  const t = useText();
  const { language } = useLanguage();
  const [setup, add] = [useSetup(), useAdd()];
  if (!client) return <p>{t('start.needsClient')}</p>;
  const create = (site: string) => {
    const origins = originsOf(site);
    if (origins.length === 0) throw new Refusal(t('start.chat.badSite'));
    const name = t('start.chat.name');
    const [inbox, queue] = inboxParts(setup, 'web_chat', name, client.key);
    const web_chat = { origins, title: titleOf(client), greeting: t('start.chat.greeting') };
    if (queue) add('queue', queue, client.key);
    add('inbox', { ...blank(setup, 'inbox', name, client.key), ...inbox, language, web_chat }, client.key);
  };
  if (!chat) {
    return (
      <>
        <p>{t('start.chat.none')}</p>
        <StepForm button={t('start.chat.add')} act={(text) => create(text('site'))}>
          <StepField name="site" label={t('start.chat.site')} placeholder="shop.example" />
        </StepForm>
      </>
    );
  }
  const queue = setup.item('queue', textOf(chat.value.queue));
  const [site = '–'] = textsOf(partOf(chat.value.web_chat).origins);
  return (
    <>
      <p>{t('start.chat.has', { site: readableOrigin(site), queue: queue ? titleOf(queue) : '–' })}</p>
      <div className="acts">
        <SectionLink kind="inbox" id={chat.key}>
          {t('start.chat.more')}
        </SectionLink>
      </div>
      {queue && !agents.some(serves(queue)) && <NoChatAgents agents={agents} />}
      <Suspense>
        <ChatEmbed inboxId={chat.key}>
          {state === 'configured' && <p className="small">{t('start.chat.unseen')}</p>}
        </ChatEmbed>
      </Suspense>
    </>
  );
}

function NoChatAgents({ agents }: { agents: Item[] }): ReactNode {
  const t = useText();
  const { change, saved } = useSetup();
  const without = agents.filter(({ value }) => !rulesOf(value).some((it) => it.channel === 'chat'));
  const give = () =>
    change((edits) => {
      for (const agent of without) {
        const rule = hasVoice(agent.value) ? CHAT_RULE : { channel: 'chat' };
        set(edits, saved.get(idOf(agent)), agent, { channels: [...rulesOf(agent.value), rule] });
      }
    });
  return (
    <div className="whole finding odd">
      {t(without.length === agents.length ? 'start.chat.noChannel' : 'start.chat.noSkills')}{' '}
      {without.length > 0 && (
        <button type="button" className="link" onClick={give}>
          {t('start.chat.give')}
        </button>
      )}
    </div>
  );
}
