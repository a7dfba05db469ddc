import './speech.css';

import { Children, useState, type ReactNode } from 'react';

import { useNames } from '../../api/names';
import { absent } from '../../api/problem';
import { duration } from '../../format/duration';
import { matcher, searchKey } from '../../format/text';
import { useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { reveal } from '../threads/reveal';
import { useSpeech, type Line, type Speech } from './api';
import { Highlighted } from './Highlighted';

/** Shorter over-talk is a listener's “mhm”. */
const OVERTALK_MS_MIN = 1000;

interface Props {
  companyId: string;
  contactId: string;
  recording?: number;
  /** Where the player stands. */
  positionMs?: number;
  /** The start of the line to scroll to. */
  foundMs?: number;
  onSeek?: (ms: number) => void;
}

/** A recording's speech figures and transcript, with its holds, pauses and phrases. */
export function Transcript(props: Props): ReactNode {
  const { companyId, contactId, recording = 1, positionMs = -1, foundMs, onSeek } = props;
  const t = useText();
  const name = useNames(companyId);
  const read = useSpeech(companyId, contactId, recording);
  const [wanted, setWanted] = useState('');
  const { analysis, transcript, state } = read.data ?? {};
  const current = transcript?.lines.findLast((it) => Number(it.fromMs) <= positionMs);
  const words = searchKey(wanted).trim();
  const lines = transcript?.lines.filter((it) => matcher(words)(it.text)) ?? [];
  const breaks = (['hold', 'pause'] as const).flatMap((kind) =>
    (analysis?.[`${kind}s`] ?? []).map(({ fromMs, toMs }) => ({ kind, fromMs, ms: Number(toMs) - Number(fromMs) })),
  );
  const rows = [...lines, ...(words ? [] : breaks)].toSorted((a, b) => Number(a.fromMs) - Number(b.fromMs));
  return (
    <section className="speech" aria-label={t('speech.transcript')}>
      <div className="heading">
        <h2>{t('speech.transcript')}</h2>
        {transcript && <span className="small quiet">{t('speech.automatic')}</span>}
        {transcript && (
          <input
            type="search"
            aria-label={t('speech.find')}
            placeholder={t('speech.find')}
            value={wanted}
            onChange={({ target }) => setWanted(target.value)}
          />
        )}
      </div>
      {!absent(read.error) && <Late of={read} />}
      {analysis?.parts.map((it) => (
        <p key={it.agentId} className="quiet">
          {t('speech.figures', {
            agent: name(it.agentId),
            agentTime: duration(Number(it.agentMs)),
            customerTime: duration(Number(it.customerMs)),
            overtalk: duration(Number(it.overtalkMs)),
            silence: duration(Number(it.silenceMs)),
          })}
        </p>
      ))}
      {transcript?.phrases
        .filter((it) => !it.forbidden && !it.found)
        .map((it) => (
          <p key={`${it.agentId} ${it.phrase}`} className="missed">
            {t('speech.missing', { agent: name(it.agentId), phrase: it.phrase })}
          </p>
        ))}
      {state === 'TRANSCRIPT_STATE_WAITING' && <p>{t('speech.waiting')}</p>}
      {(state === 'TRANSCRIPT_STATE_NONE' || absent(read.error)) && <p className="quiet">{t('speech.none')}</p>}
      {transcript && words && lines.length === 0 && <p className="quiet">{t('speech.noLines')}</p>}
      {transcript && (
        <ol className="speech-lines">
          {Children.toArray(
            rows.map((it) =>
              'kind' in it ? (
                // oxlint-disable-next-line react/jsx-key -- `toArray` gives each row its place as a key
                <li className="speech-break small quiet">
                  {t(`speech.${it.kind}`, { at: duration(Number(it.fromMs)), time: duration(it.ms) })}
                </li>
              ) : (
                // oxlint-disable-next-line react/jsx-key -- as above
                <Said
                  companyId={companyId}
                  of={it}
                  words={words.split(' ')}
                  current={it === current}
                  found={!words && Number(it.fromMs) === foundMs}
                  onSeek={onSeek}
                >
                  {read.data && <Remarks of={it} speech={read.data} />}
                </Said>
              ),
            ),
          )}
        </ol>
      )}
    </section>
  );
}

interface SaidProps {
  companyId: string;
  of: Line;
  /** What to highlight. */
  words: string[];
  current?: boolean;
  found?: boolean;
  onSeek?: Props['onSeek'];
  children?: ReactNode;
}

/** One line of a transcript. */
export function Said({ companyId, of, words, current, found, onSeek, children }: SaidProps): ReactNode {
  const t = useText();
  const name = useNames(companyId);
  const at = duration(Number(of.fromMs));
  return (
    <li ref={found ? reveal : undefined} aria-current={current || undefined}>
      {onSeek ? (
        <button type="button" className="link" onClick={() => onSeek(Number(of.fromMs))}>
          {at}
        </button>
      ) : (
        <span className="quiet">{at}</span>
      )}
      {of.byCustomer ? (
        <span className="quiet">{t('speech.customer')}</span>
      ) : (
        <b>{of.byBot ? t('speech.bot') : name(of.agentId) || t('speech.other')}</b>
      )}
      <p>
        <Highlighted text={of.text} words={words} />
      </p>
      <div className="small quiet">{children}</div>
    </li>
  );
}

function Remarks({ of, speech: { analysis, transcript } }: { of: Line; speech: Speech }): ReactNode {
  const t = useText();
  const forbidden = (phrase: string) => transcript?.phrases.some((it) => it.phrase === phrase && it.forbidden);
  // Over-talk is noted on the line that began last before it: that of the party who cut in.
  const overtalkMs = (analysis?.overtalk ?? [])
    .filter((it) => transcript?.lines.findLast((line) => Number(line.fromMs) <= Number(it.fromMs)) === of)
    .reduce((sum, it) => sum + Number(it.toMs) - Number(it.fromMs), 0);
  return (
    <>
      {of.phrases.map((phrase) => (
        <p key={phrase} className={forbidden(phrase) ? 'missed' : ''}>
          {t(forbidden(phrase) ? 'speech.forbiddenFound' : 'speech.requiredFound', { phrase })}
        </p>
      ))}
      {overtalkMs >= OVERTALK_MS_MIN && <p>{t('speech.overtalkFor', { seconds: Math.round(overtalkMs / 1000) })}</p>}
      {of.text.includes('****') && <p>{t('speech.masked')}</p>}
    </>
  );
}
