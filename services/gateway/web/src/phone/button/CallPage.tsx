import '../phone.css';

import { useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';

import { useLanguage } from '../../app/shell/Language';
import { useText } from '../../i18n/text';
import { Since } from '../../parts/Since';
import { DoubleClickGuard } from '../doubleClick';
import { askButton, useVisitorCall, VisitorKeypad } from './visitorCall';

/** The page behind a "call us" button, alone or in a frame on the client's site. */
export function CallPage({ flowId }: { flowId: string }): ReactNode {
  const t = useText();
  const { whole } = useLanguage();
  const button = useQuery({ queryKey: ['button', flowId], queryFn: () => askButton<{ companyName: string }>(flowId) });
  const { progress, start, send, hangUp } = useVisitorCall(flowId);
  const [clicks] = useState(() => new DoubleClickGuard());
  const company = button.data?.companyName;
  if (!whole || button.isPending) return null;
  const title = company ? t('callUs.title', { company }) : t('callUs.missing');
  const inCall = progress.phase === 'calling' || progress.phase === 'talking';
  return (
    <main className="call-us">
      <title>{title}</title>
      <h1>{title}</h1>
      {company && <p role="status">{t(`callUs.${progress.phase}`)}</p>}
      {progress.phase === 'talking' && (
        <>
          <b role="timer">
            <Since at={progress.since} />
          </b>
          <VisitorKeypad send={send} />
        </>
      )}
      {company && (
        <div className="phone-buttons">
          {progress.phase === 'talking' && (
            <button
              aria-pressed={progress.muted}
              onClick={(click) => click.detail < 2 && send((call) => ({ type: 'mute', call, on: !progress.muted }))}
            >
              {t('callUs.mute')}
            </button>
          )}
          <button
            className={inCall ? 'hang-up' : 'main'}
            onClick={(click) => clicks.accepts(click) && (inCall ? hangUp() : void start())}
          >
            {t(inCall ? 'callUs.hangUp' : 'callUs.call')}
          </button>
        </div>
      )}
    </main>
  );
}
