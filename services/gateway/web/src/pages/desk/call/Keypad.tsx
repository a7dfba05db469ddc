import { useMutation } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { Failed } from '../../../parts/Why';
import { DockPane } from './Dock';
import type { Line } from './line';

const KEYS = [...'123456789*0#'];
const DIGIT_COUNT_MAX = 32;

/** Sends DTMF digits as they are pressed, typed or pasted. */
export function Keypad({ of, close }: { of: Line; close: () => void }): ReactNode {
  const t = useText();
  const [sent, setSent] = useState('');
  // The scope keeps the requests in order.
  const sending = useMutation({
    mutationFn: of.control.sendDtmf,
    scope: { id: 'dtmf' },
    onSuccess: (_, digits) => setSent((before) => before + digits),
  });
  const send = (text: string) => {
    const digits = text.replace(/[^\d*#]/g, '');
    if (digits) sending.mutate(digits);
  };
  return (
    <DockPane title={t('control.keypad')} close={close}>
      <input
        aria-label={t('control.digits')}
        placeholder={t('control.digits')}
        inputMode="tel"
        autoComplete="off"
        maxLength={DIGIT_COUNT_MAX}
        value=""
        onChange={(event) => send(event.target.value)}
      />
      <div className="keypad">
        {KEYS.map((key) => (
          <button key={key} type="button" onClick={() => send(key)}>
            {key}
          </button>
        ))}
      </div>
      <p role="status">{sent && t('control.sent', { digits: sent })}</p>
      <Failed of={sending} />
    </DockPane>
  );
}
