/** The steps that lead a call to an agent. */

import type { ReactNode } from 'react';

import { usePublicAddress } from '../../../api/admin/installation';
import { phone } from '../../../format/names';
import { useText } from '../../../i18n/text';
import { useSetup } from '../changes/context';
import { textOf, titleOf } from '../changes/edits';
import { agentsOf } from '../fields/Skills';
import { blank } from '../lists/blanks';
import { NewItem } from '../lists/NewItem';
import { CopyButton } from './CopyButton';
import { SectionLink, StepField, StepForm, useAdd, type StepProps } from './Step';

export function QueueStep({ client, agents, queues, servedQueue }: StepProps): ReactNode {
  const t = useText();
  const [setup, add] = [useSetup(), useAdd()];
  const queue = servedQueue ?? queues[0];
  if (!client) return <p>{t('start.needsClient')}</p>;
  const create = (name: string) => add('queue', blank(setup, 'queue', name, client.key), client.key);
  return queue ? (
    <>
      <p className={servedQueue ? '' : 'late'}>
        {t('start.queue.has', { name: titleOf(queue), count: agentsOf(queue, agents).length })}
      </p>
      <div className="acts">
        <SectionLink kind="queue" id={queue.key}>
          {t('start.change')}
        </SectionLink>
      </div>
    </>
  ) : (
    <>
      <p>{t('start.queue.none')}</p>
      <StepForm button={t('setup.client.addQueue')} act={(text) => create(text('name'))}>
        <StepField name="name" label={t('start.queue.name')} defaultValue={t('setup.mainQueue')} />
      </StepForm>
    </>
  );
}

export function LineStep({ client, queues, servedQueue, buttons: [button], numbers: [number] }: StepProps): ReactNode {
  const t = useText();
  const [setup, add, address] = [useSetup(), useAdd(), usePublicAddress()];
  const queue = servedQueue ?? queues[0];
  if (!client || !queue) return <p>{t('start.needsQueue')}</p>;
  // A flow of its own: any visitor can call a button, and an existing flow may lead to external numbers.
  const create = () => {
    const flow = blank(setup, 'flow', t('setup.flow.button'), client.key);
    add('flow', { ...flow, queue: queue.key, call_button: {} }, client.key);
  };
  return (
    <>
      <p>
        {button
          ? t('start.line.has', { queue: setup.name(textOf(button.value.queue) || button.key) })
          : t('start.line.none')}{' '}
        {number && t('start.line.number', { number: phone(number.key) })}
      </p>
      <div className="acts">
        {!button && (
          <button type="button" onClick={create}>
            {t('start.line.add')}
          </button>
        )}
        {button?.saved?.call_button && (
          <CopyButton text={`${address}/call/${button.key}`} label={t('start.line.copy')} />
        )}
        <NewItem kind="number" client={client.key} title={t('setup.client.addNumber')} done={() => {}} />
      </div>
    </>
  );
}
