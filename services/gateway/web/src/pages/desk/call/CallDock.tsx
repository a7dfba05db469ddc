import { useMutation } from '@tanstack/react-query';
import { useEffect, useRef, type ReactNode } from 'react';

import type { TransferTarget } from '../../../api/desk/call';
import { useText } from '../../../i18n/text';
import { leads } from './CallButtons';
import { Directory } from './Directory';
import type { Dock } from './Dock';
import { Keypad } from './Keypad';
import { saveDraft, type Line } from './line';

/** The keypad or the directory of a call. */
export function CallDock({ of, dock: { open, close } }: { of: Line; dock: Dock }): ReactNode {
  const t = useText();
  const { agentId, call, control } = of;
  const joinWhenAnswered = useJoinWhenAnswered(of);
  if (open === 'keypad' && call && !of.ringing) return <Keypad of={of} close={close} />;
  if (!open || open === 'interpreter' || !call || !leads(of) || call.consultation) return null;
  // The note goes with the call.
  const consult = (to: TransferTarget) => saveDraft(of, 'publishNote').then(() => control.consult(to));
  const transfer = (to: TransferTarget) => saveDraft(of, 'publishNote').then(() => control.transfer(to));
  const shared = { agentId, contactId: call.contactId, close };
  if (open === 'conference') {
    const add = { title: t('transfer.add'), send: (to: TransferTarget) => joinWhenAnswered(() => consult(to)) };
    return (
      <Directory key={open} {...shared} title={t('transfer.addTitle')} help={t('transfer.addHelp')} actions={[add]} />
    );
  }
  const actions = [
    { title: t('transfer.consult'), send: consult },
    { title: t('transfer.now'), send: transfer },
  ];
  return <Directory key={open} {...shared} title={t('transfer.title')} help={t('transfer.help')} actions={actions} />;
}

/** Makes a consultation a conference once the third party answers. If that fails, Conference is still there to press. */
function useJoinWhenAnswered({ call, control }: Line): (consult: () => Promise<unknown>) => Promise<unknown> {
  const wanted = useRef(false);
  const phase = call?.consultation?.phase;
  const { mutate: join } = useMutation({ mutationFn: () => control.send('join') });
  useEffect(() => {
    if (phase === 'CONSULTATION_PHASE_TALKING' && wanted.current) join();
    if (phase !== 'CONSULTATION_PHASE_RINGING') wanted.current = false;
  }, [phase, join]);
  return (consult) => {
    wanted.current = true;
    return consult().catch((error: unknown) => {
      wanted.current = false;
      throw error;
    });
  };
}
