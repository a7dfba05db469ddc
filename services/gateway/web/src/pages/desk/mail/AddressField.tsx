import { useId, useRef, useState, type ClipboardEvent, type KeyboardEvent, type ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { Icon } from '../Icon';
import { distinct, includesAddress, parseAddresses } from './addresses';

interface Props {
  name: string;
  label: string;
  chips: string[];
  /** The text after the chips. */
  typed: string;
  /** Other addresses are marked as new; none is while this is absent. */
  known: string[] | undefined;
  /** `chips` is absent if they stay as they are. */
  change: (typed: string, chips?: string[]) => void;
  /** Stands at the end of the row. */
  children?: ReactNode;
}

/** Recipients as chips. What is no address stays in the input, where it can be corrected. */
export function AddressField({ name, label, chips, typed, known, change, children }: Props): ReactNode {
  const t = useText();
  const id = useId();
  const input = useRef<HTMLInputElement>(null);
  // A half-typed address is no mistake yet.
  const [typing, setTyping] = useState(false);
  const parsed = parseAddresses(typed);
  const mistakes = typing ? [] : parsed.invalid;
  const commit = (text: string) => {
    const { valid, invalid } = parseAddresses(text);
    setTyping(false);
    if (text) change(invalid.join('; '), valid.length > 0 ? distinct([...chips, ...valid]) : undefined);
  };
  const onKey = (event: KeyboardEvent) => {
    const { key } = event;
    if (event.nativeEvent.isComposing) return;
    const complete = parsed.valid.length > 0 && parsed.invalid.length === 0;
    if (key === 'Enter' || key === ';' || (key === ',' && complete)) commit(typed);
    else if (key === 'Backspace' && !typed && !event.repeat && chips.length > 0)
      change(chips.at(-1) ?? '', chips.slice(0, -1));
    else return;
    event.preventDefault();
  };
  const paste = (event: ClipboardEvent<HTMLInputElement>) => {
    const { selectionStart, selectionEnd } = event.currentTarget;
    const pasted = event.clipboardData.getData('text');
    if (parseAddresses(pasted).valid.length === 0) return;
    event.preventDefault();
    commit(typed.slice(0, selectionStart ?? 0) + pasted + typed.slice(selectionEnd ?? 0));
  };
  const remove = (address: string) => {
    change(
      typed,
      chips.filter((it) => it !== address),
    );
    input.current?.focus();
  };
  return (
    <div className="mail-row" role="group" aria-labelledby={`${id}-label`}>
      <label id={`${id}-label`} htmlFor={id}>
        {label}
      </label>
      <div className="mail-chips">
        {chips.map((it) => (
          <span key={it} className="mail-chips">
            <Chip name={it} remove={() => remove(it)} />
            {known && !includesAddress(known, it) && <span className="small new-address">{t('mail.newAddress')}</span>}
          </span>
        ))}
        <input
          ref={input}
          id={id}
          name={name}
          inputMode="email"
          autoComplete="off"
          spellCheck={false}
          aria-invalid={mistakes.length > 0}
          aria-describedby={`${id}-mistakes`}
          value={typed}
          onChange={({ target }) => {
            setTyping(true);
            change(target.value);
          }}
          onKeyDown={onKey}
          onPaste={paste}
          onBlur={() => commit(typed)}
        />
        {children}
      </div>
      <p id={`${id}-mistakes`} className="small missed" role="status">
        {mistakes.map((text) => t('mail.notAddress', { text })).join(' ')}
      </p>
    </div>
  );
}

export function Chip({ name, detail, remove }: { name: string; detail?: string; remove: () => void }): ReactNode {
  return (
    <span className="mail-chip">
      <span>
        <bdi>{name}</bdi>
        {detail && `, ${detail}`}
      </span>
      <button type="button" aria-label={useText()('thread.removeFile', { name })} onClick={remove}>
        <Icon of="close" />
      </button>
    </span>
  );
}
