import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useMemo, useState, type FormEvent, type ReactNode } from 'react';

import { tryFlow, type TrialEvent } from '../../../api/admin/configuration';
import { phone } from '../../../format/names';
import { useText } from '../../../i18n/text';
import { MinuteField } from '../../../parts/LazyDateField';
import { Failed } from '../../../parts/Why';
import { msOf, useSettled, useSetup } from '../changes/context';
import { Findings } from '../changes/Differences';
import { wire, type Item } from '../changes/edits';
import { Player } from '../prompts/PromptField';

const QUESTIONS = new Set(['menu', 'digits', 'lookup', 'bot']);

/** Takes a simulated caller through the pending flow. The server plays the call anew after each reply. */
export function Trial({ flow }: { flow: Item }): ReactNode {
  const t = useText();
  const { edits, revision, name, item, promptTitle } = useSetup();
  const [replies, setReplies] = useState<string[]>([]);
  const [typed, setTyped] = useState({ caller: '', at: '' });
  const { caller, at } = useSettled(typed);
  const pending = useMemo(() => wire(edits), [edits]);
  const read = useQuery({
    queryKey: ['trial', flow.key, revision, pending, caller, at, replies],
    queryFn: () => tryFlow(flow.key, { edits: pending, caller, calledAtMs: msOf(at), replies }),
    placeholderData: keepPreviousData,
    retry: false,
    gcTime: 0,
  });
  const events = read.data?.events ?? [];
  const question = events.at(-1)?.kind ?? '';
  const reply = (text: string) => !read.isPlaceholderData && setReplies([...replies, text]);
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    reply(String(new FormData(event.currentTarget).get('reply')));
    event.currentTarget.reset();
  };
  const told = ({ kind, subject }: TrialEvent) =>
    t('setup.trial.event', { kind, subject: (kind === 'prompt' ? promptTitle(subject) : phone(name(subject))) || '–' });
  return (
    <>
      <div className="spread">
        <h2>{t('setup.trial.title')}</h2>
        <button type="button" className="link small" onClick={() => setReplies([])}>
          {t('setup.trial.again')}
        </button>
      </div>
      <div className="pair">
        <label className="entry whole">
          <span className="caption small quiet">{t('setup.trial.caller')}</span>
          <input
            type="tel"
            placeholder="+49 30 00000000"
            value={typed.caller}
            onChange={({ target }) => setTyped({ ...typed, caller: target.value })}
          />
        </label>
        <div className="whole">
          <MinuteField label={t('setup.trial.at')} value={typed.at} onChange={(it) => setTyped({ ...typed, at: it })} />
        </div>
      </div>
      <Failed of={read} />
      <Findings of={read.data?.problems ?? []} className="bad" />
      <ol className="trial" aria-live="polite">
        {events.map((event, index) => {
          const folder = events.slice(0, index).findLast((it) => it.kind === 'language')?.subject ?? '';
          const prompt =
            event.kind === 'prompt' && (item('prompt', `${folder}/${event.subject}`) ?? item('prompt', event.subject));
          return (
            // oxlint-disable-next-line react/no-array-index-key -- events only get more
            <li key={index} className={event.kind === 'reply' ? 'quiet' : ''}>
              {told(event)}
              {prompt && <Player of={prompt} />}
            </li>
          );
        })}
      </ol>
      {question === 'menu' && (
        <div className="dial-keys" role="group" aria-label={t('setup.flow.keys')}>
          {[...'123456789*0#'].map((key) => (
            <button key={key} type="button" onClick={() => reply(key)}>
              {key}
            </button>
          ))}
        </div>
      )}
      {QUESTIONS.has(question) && (
        <form className="acts" onSubmit={submit}>
          {question !== 'menu' && (
            <input name="reply" aria-label={t('setup.trial.reply')} required autoComplete="off" />
          )}
          {question !== 'menu' && <button type="submit">{t('setup.trial.reply')}</button>}
          <button type="button" onClick={() => reply('')}>
            {t(question === 'bot' ? 'setup.trial.botFails' : 'setup.trial.silent')}
          </button>
        </form>
      )}
      <p className="small quiet kept-note">{t('setup.trial.note')}</p>
    </>
  );
}
