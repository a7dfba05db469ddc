import './embed.css';

import { useQuery } from '@tanstack/react-query';
import { useEffect, useRef, useState, type ReactNode } from 'react';

import { usePublicAddress } from '../../../api/admin/installation';
import { Problem } from '../../../api/problem';
import { useLanguage } from '../../../app/shell/Language';
import { useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import type { ToFrame, ToLoader } from '../../../visitor/protocol';
import { useSetup } from '../changes/context';
import { partOf, textsOf } from '../changes/edits';
import { CopyButton } from './CopyButton';

const CONFIG_POLL_MS = 5000;

/** The line that puts a web chat on the client's site, beside the chat itself. */
export default function ChatEmbed({ inboxId, children }: { inboxId: string; children?: ReactNode }): ReactNode {
  const t = useText();
  const { item, name } = useSetup();
  const line = `<script src="${usePublicAddress()}/chat.js" data-inbox="${inboxId}" async></script>`;
  const inbox = item('inbox', inboxId);
  if (!inbox?.saved?.web_chat) return <p className="whole small quiet">{t('embed.notApplied')}</p>;
  const subject = encodeURIComponent(t('embed.subject', { client: name(inbox.companyId) }));
  const body = encodeURIComponent(`${t('embed.lead')}:\r\n\r\n${line}`);
  return (
    <div className="whole chat-embed">
      <div>
        <p className="small quiet">{t('embed.lead')}</p>
        <code>{line}</code>
        <div className="acts">
          <CopyButton text={line} label={t('embed.copy')} />
          <a className="file" href={`mailto:?subject=${subject}&body=${body}`}>
            {t('embed.mail')}
          </a>
        </div>
        {textsOf(partOf(inbox.value.web_chat).origins).length === 0 && (
          <p className="finding odd">{t('embed.noSite')}</p>
        )}
        {inbox.change && <p className="finding odd">{t('embed.edited')}</p>}
        {children}
      </div>
      <figure>
        <figcaption className="small quiet">{t('embed.preview')}</figcaption>
        <Preview key={inboxId} inboxId={inboxId} />
      </figure>
    </div>
  );
}

/** The visitor's token lasts as long as the tab, so that the chat survives a visit to the desk. */
function visitorToken(inboxId: string): string {
  const place = `trunkline-chat-preview:${inboxId}`;
  const token =
    sessionStorage.getItem(place) ??
    Array.from(crypto.getRandomValues(new Uint8Array(16)), (it) => it.toString(16).padStart(2, '0')).join('');
  sessionStorage.setItem(place, token);
  return token;
}

/** The visitor's frame. This page takes the part of the loader. */
function Preview({ inboxId }: { inboxId: string }): ReactNode {
  const t = useText();
  const { language } = useLanguage();
  const frame = useRef<HTMLIFrameElement>(null);
  const [shown, setShown] = useState(true);
  // The gateway learns of a revision a moment after this page, and the frame reads its settings only once.
  const config = useQuery({
    queryKey: ['chatConfig', inboxId],
    queryFn: async ({ signal }) => {
      const response = await fetch(`/chat/${inboxId}/config`, { signal, cache: 'no-store' });
      if (!response.ok) throw await Problem.of(response);
      return response.text();
    },
    retry: 2,
    refetchInterval: CONFIG_POLL_MS,
  });
  useEffect(() => {
    const answer = ({ source, origin, data }: MessageEvent<ToLoader>) => {
      const chat = frame.current?.contentWindow;
      if (!chat || source !== chat || origin !== location.origin) return;
      if (data.type === 'close') setShown(false);
      if (data.type !== 'ready') return;
      const visitor = { token: visitorToken(inboxId), identity: '', pageUrl: origin + location.pathname };
      const state: ToFrame = { type: 'trunkline-chat', ...visitor, readNumber: 0, language, shown: true };
      chat.postMessage(state, origin);
    };
    addEventListener('message', answer);
    return () => removeEventListener('message', answer);
  }, [inboxId, language]);
  if (!config.data) return <Late of={config} />;
  return shown ? (
    // oxlint-disable-next-line react/iframe-missing-sandbox -- the gateway's own page, which needs scripts and its origin
    <iframe key={language + config.data} ref={frame} title={t('embed.frame')} src={`/chat/${inboxId}`} />
  ) : (
    <button type="button" onClick={() => setShown(true)}>
      {t('embed.open')}
    </button>
  );
}
