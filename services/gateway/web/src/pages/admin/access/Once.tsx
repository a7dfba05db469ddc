import { useRef, useState, type ReactNode } from 'react';

import { useText } from '../../../i18n/text';

export interface Secret {
  /** For whom it is, in a sentence. */
  title: string;
  text: string;
}

/** What is shown once: a link or a key. */
export function Once({ of, done }: { of: Secret; done: () => void }): ReactNode {
  const t = useText();
  const [copied, setCopied] = useState('');
  const field = useRef<HTMLInputElement>(null);
  const copy = async () => {
    field.current?.select();
    // A page served over plain HTTP has no Clipboard API.
    if (navigator.clipboard) await navigator.clipboard.writeText(of.text);
    else if (!document.execCommand('copy')) return;
    setCopied(of.text);
  };
  return (
    <section className="once" aria-label={of.title}>
      <p role="status">
        <b>{of.title}</b> {t('once.lead')}
      </p>
      <div className="acts">
        <input
          ref={field}
          readOnly
          autoComplete="off"
          aria-label={of.title}
          value={of.text}
          onFocus={(event) => event.target.select()}
        />
        <button type="button" className="main" onClick={() => void copy()}>
          {t(copied === of.text ? 'once.copied' : 'once.copy')}
        </button>
        <button type="button" onClick={done}>
          {t('once.done')}
        </button>
      </div>
    </section>
  );
}
