import { useState, type ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { TextField } from '../fields/Fields';
import { useBound } from '../fields/scope';
import { CopyButton } from '../start/CopyButton';

/** 32 characters that are not mistaken for each other, so each of the 20 has five bits. */
const ALPHABET = 'abcdefghijkmnpqrstuvwxyz23456789';

const generate = () =>
  Array.from(crypto.getRandomValues(new Uint8Array(20)), (it) => ALPHABET[it % ALPHABET.length]).join('');

/** A generated password is shown in full, because it cannot be read back later. */
export function PhonePassword({ placeholder }: { placeholder: string }): ReactNode {
  const t = useText();
  const { value, set } = useBound('sip_password');
  const [generated, setGenerated] = useState<string>();
  const shown = generated !== undefined && value === generated;
  const propose = () => {
    const password = generate();
    setGenerated(password);
    set(password);
  };
  return (
    <>
      <TextField k="sip_password" type={shown ? 'text' : 'password'} wide={shown} placeholder={placeholder} />
      <div className="whole acts">
        <button type="button" onClick={propose}>
          {t('setup.agent.generate')}
        </button>
        {shown && <CopyButton text={generated} label={t('once.copy')} />}
      </div>
    </>
  );
}
