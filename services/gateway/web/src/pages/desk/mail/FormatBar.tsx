import { useEffect, useEffectEvent, useState, type ReactNode, type RefObject } from 'react';

import { useText } from '../../../i18n/text';
import { isLinkTarget } from '../../../report/threads/richText';
import { Icon } from '../Icon';
import { parseAddresses } from './addresses';
import { toHtml } from './markup';
import { rangeIn, refocus, select } from './selection';

/** `keys` are held with Ctrl or ⌘. */
const FORMATS = [
  { command: 'bold', keys: 'B', sign: <b>B</b> },
  { command: 'italic', keys: 'I', sign: <i>I</i> },
  { command: 'underline', keys: 'U', sign: <u>U</u> },
  { command: 'insertUnorderedList', keys: 'Shift+8', sign: <Icon of="bullets" /> },
  { command: 'insertOrderedList', keys: 'Shift+7', sign: <Icon of="numbers" /> },
  { command: 'link', keys: 'K', sign: undefined },
] as const;
type Command = (typeof FORMATS)[number]['command'];

const linkAt = (field: HTMLElement): HTMLAnchorElement | null | undefined => {
  const node = rangeIn(field)?.startContainer;
  return (node instanceof Element ? node : node?.parentElement)?.closest('a');
};

/** What a typed address means: `shop.example` is a site, and `a@b.example` a mailbox. */
function targetOf(typed: string): string {
  if (/^[a-z]+:(?!\d)/i.test(typed)) return typed;
  return !typed.includes('/') && parseAddresses(typed).valid.length > 0 ? `mailto:${typed}` : `https://${typed}`;
}

/** The buttons and shortcuts that format the text in `field`. */
export function FormatBar(props: { field: RefObject<HTMLElement | null>; children: ReactNode }): ReactNode {
  const { field, children } = props;
  const t = useText();
  const [active, setActive] = useState('');
  const [link, setLink] = useState<string>();
  const showState = () => {
    if (!field.current || !rangeIn(field.current)) return;
    setActive(FORMATS.flatMap((it) => (it.sign && document.queryCommandState(it.command) ? it.command : [])).join());
  };
  const apply = (command: Command) => {
    if (!field.current) return;
    refocus(field.current);
    if (command === 'link') return setLink(linkAt(field.current)?.getAttribute('href') ?? '');
    document.execCommand(command);
    showState();
  };
  /** An empty address removes the link, and none leaves all as it is. */
  const finishLink = (href?: string, text = '') => {
    setLink(undefined);
    if (!field.current) return;
    refocus(field.current);
    if (href === undefined) return;
    const old = linkAt(field.current);
    if (old && getSelection()?.isCollapsed) {
      const whole = new Range();
      whole.selectNodeContents(old);
      select(whole);
    }
    if (!href) document.execCommand('unlink');
    else if (!getSelection()?.isCollapsed) document.execCommand('createLink', false, href);
    else document.execCommand('insertHTML', false, toHtml([{ tag: 'a', href, children: [text] }]));
    getSelection()?.collapseToEnd();
  };
  const onSelection = useEffectEvent(showState);
  const onKey = useEffectEvent((event: KeyboardEvent) => {
    // A key counts by its position where the layout has no Latin letter on it.
    const key = /^[a-z]$/i.test(event.key) ? event.key.toUpperCase() : event.code.replace(/^(Key|Digit)/, '');
    const format = FORMATS.find((it) => it.keys === (event.shiftKey ? `Shift+${key}` : key));
    if (!format || event.altKey || !(event.ctrlKey || event.metaKey)) return;
    event.preventDefault();
    event.stopPropagation();
    apply(format.command);
  });
  useEffect(() => {
    const listening = new AbortController();
    document.addEventListener('selectionchange', () => onSelection(), listening);
    field.current?.addEventListener('keydown', (event) => onKey(event), listening);
    return () => listening.abort();
  }, [field]);
  return (
    <>
      {link !== undefined && <LinkForm href={link} finish={finishLink} />}
      <div className="mail-tools" role="group" aria-label={t('mail.tools')}>
        {FORMATS.map(({ command, keys, sign }) => (
          <button
            key={command}
            type="button"
            aria-label={t(`mail.${command}`)}
            aria-pressed={sign && active.includes(command)}
            aria-keyshortcuts={`Control+${keys}`}
            title={`${t(`mail.${command}`)} (Ctrl+${keys})`}
            onMouseDown={(event) => event.preventDefault()}
            onClick={() => apply(command)}
          >
            {sign ?? t('mail.link')}
          </button>
        ))}
        {children}
      </div>
    </>
  );
}

const focus = (input: HTMLInputElement | null) => input?.focus();

function LinkForm({ href, finish }: { href: string; finish: (href?: string, text?: string) => void }): ReactNode {
  const t = useText();
  const [typed, setTyped] = useState(href);
  const text = typed.trim();
  const target = text && targetOf(text);
  const invalid = target !== '' && !isLinkTarget(target);
  return (
    <form
      className="mail-tools link-form"
      onSubmit={(event) => {
        event.preventDefault();
        if (!invalid) finish(target, text);
      }}
    >
      <input
        ref={focus}
        inputMode="url"
        aria-label={t('mail.linkAddress')}
        aria-invalid={invalid}
        placeholder={t('mail.linkAddress')}
        value={typed}
        onChange={(event) => setTyped(event.target.value)}
        onKeyDown={(event) => {
          if (event.key !== 'Escape') return;
          event.preventDefault();
          finish();
        }}
      />
      <button type="submit">{t(href && !text ? 'mail.removeLink' : 'mail.setLink')}</button>
      <button type="button" onClick={() => finish()}>
        {t('action.cancel')}
      </button>
      <p className="small missed" role="status">
        {invalid && t('mail.badLink')}
      </p>
    </form>
  );
}
