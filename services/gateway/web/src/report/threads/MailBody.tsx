import { useQuery } from '@tanstack/react-query';
import { useEffect, useState, type ReactNode } from 'react';

import type { MessageSource } from '../../api/desk/threads';
import { useText } from '../../i18n/text';
import { Late } from '../../parts/Late';

/** A taller mail scrolls in its frame. The limit also ends the growth of one that is sized by its viewport. */
const HEIGHT_MAX = 2000;

interface Props {
  source: MessageSource;
  number: string;
  text: string;
  /** Where the quotation begins in the text; zero without one. */
  quotationStart: number;
  hasHtml: boolean;
  /** Whether the HTML is loaded without a click. */
  eager: boolean;
}

/** The text of an e-mail with its quotation folded, or its sanitised HTML. */
export function MailBody({ source, number, text, quotationStart, hasHtml, eager }: Props): ReactNode {
  const t = useText();
  const [formatted, setFormatted] = useState(eager);
  const read = useQuery({
    queryKey: ['mail html', source.key, number],
    queryFn: () => source.html(number),
    enabled: hasHtml && formatted,
    staleTime: Infinity,
  });
  const html = formatted && read.data?.html;
  const blocked = read.data?.blockedImageCount ?? 0;
  const [own, quoted] =
    quotationStart > 0 ? [text.slice(0, quotationStart).trimEnd(), text.slice(quotationStart)] : [text];
  return (
    <>
      {html ? <MailFrame html={html} /> : <p dir="auto">{own}</p>}
      {!html && quoted && (
        <details>
          <summary className="small quiet">{t('thread.quotation')}</summary>
          <p dir="auto">{quoted}</p>
        </details>
      )}
      <Late of={read} />
      {hasHtml && read.data?.html !== '' && (
        <p className="small quiet">
          {html && blocked > 0 && `${t('thread.blockedImages', { count: blocked })} `}
          <button type="button" className="link" onClick={() => setFormatted(!formatted)}>
            {t(formatted ? 'thread.showText' : 'thread.showHtml')}
          </button>
        </p>
      )}
    </>
  );
}

/** `/mail-frame` is an empty document whose policy allows a mail's styles, and neither scripts nor requests. */
function MailFrame({ html }: { html: string }): ReactNode {
  const [frame, setFrame] = useState<HTMLIFrameElement>();
  useEffect(() => frame && showMail(frame, html), [frame, html]);
  return (
    <iframe
      title={useText()('thread.mail')}
      src="/mail-frame"
      sandbox="allow-same-origin allow-popups allow-popups-to-escape-sandbox"
      onLoad={({ currentTarget }) => setFrame(currentTarget)}
    />
  );
}

function showMail(frame: HTMLIFrameElement, html: string): (() => void) | undefined {
  const body = frame.contentDocument?.body;
  if (!body) return undefined;
  body.innerHTML = html;
  const fit = () => (frame.height = String(Math.min(body.scrollHeight + 2, HEIGHT_MAX)));
  const resized = new ResizeObserver(() => requestAnimationFrame(fit));
  resized.observe(body);
  fit();
  return () => resized.disconnect();
}
