import { useQuery } from '@tanstack/react-query';
import type { ReactNode, Ref } from 'react';

import { useNames } from '../../api/names';
import { absent } from '../../api/problem';
import type { Evaluation } from '../../api/quality/evaluations';
import { ownContact } from '../../api/quality/ownContacts';
import { useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { Messages } from '../../report/threads/Messages';
import { TrackPlayer, type Seeker, type Track } from './player/Player';

/** The evaluated agent's part of a call. */
export function OwnCall({ of, player }: { of: Evaluation; player: Ref<Seeker> }): ReactNode {
  const t = useText();
  const [name, contact] = [useNames(), ownContact(of)];
  const read = useQuery(contact.call);
  if (!read.data) return <Late of={read} />;
  const tracks = read.data.recordings.map((it): Track => ({
    number: it.recording,
    names: name(of.agentId),
    ownFromMs: Number(it.spans[0]?.fromMs ?? 0),
    spans: () =>
      (['hold', 'pause'] as const).flatMap((kind) =>
        it[`${kind}s`].map(({ fromMs, toMs }) => ({
          key: kind + fromMs,
          kind,
          fromMs: Number(fromMs),
          toMs: Number(toMs),
        })),
      ),
  }));
  if (tracks.length === 0) return <p className="quiet">{t('scoring.noRecording')}</p>;
  return (
    <>
      <TrackPlayer
        ref={player}
        id={of.evaluationId}
        tracks={tracks}
        load={contact.recording}
        marks={of.assessment?.marks ?? []}
      />
      <p className="small quiet">{t('scoring.ownPart')}</p>
    </>
  );
}

/** The messages of a digital contact, until the evaluated agent left it. */
export function OwnThread({ of }: { of: Evaluation }): ReactNode {
  const t = useText();
  const name = useNames();
  const read = useQuery(ownContact(of).transcript);
  if (absent(read.error)) return <p className="quiet">{t('thread.erased')}</p>;
  if (!read.data?.thread) return <Late of={read} />;
  return <Messages thread={read.data.thread} messages={read.data.messages} agentName={name} />;
}
