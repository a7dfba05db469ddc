import type { ReactNode } from 'react';

import type { Contact } from '../../../api/queries';
import { duration } from '../../../format/duration';
import { useFormats, useLanguageName, useText } from '../../../i18n/text';

/** How far a call to an interpreter line has come. Only one that was joined and has ended has a time. */
export function interpreterState({ answeredAtMs, joinedAtMs, endedAtMs }: Contact['interpreterCalls'][number]): string {
  const live = endedAtMs === '0';
  if (joinedAtMs !== '0') return live ? 'talking' : 'ended';
  if (answeredAtMs !== '0') return live ? 'briefing' : 'unjoined';
  return live ? 'calling' : 'unanswered';
}

/** Each call to an interpreter line, with its language and its time in conference with the caller. */
export function InterpreterCalls({ of: { interpreterCalls } }: { of: Contact }): ReactNode {
  const t = useText();
  const { clock } = useFormats();
  const languageName = useLanguageName();
  if (interpreterCalls.length === 0) return null;
  return (
    <section aria-label={t('interpreter.calls')}>
      <h2>{t('interpreter.calls')}</h2>
      <dl className="particulars">
        {interpreterCalls.map((it) => (
          <div key={it.calledAtMs}>
            <dt>
              {clock(it.calledAtMs)} · {languageName(it.language)}
            </dt>
            <dd>
              {t('interpreter.state', { state: interpreterState(it), time: duration(Number(it.interpretedMs)) })}
              {it.passedOn && it.joinedAtMs !== '0' && ` · ${t('interpreter.passedOn')}`}
            </dd>
          </div>
        ))}
      </dl>
    </section>
  );
}
