import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { useNames } from '../../api/names';
import { audioQualityQuery, type AudioQualityRow } from '../../api/reports/audioQuality';
import { useNow } from '../../app/now';
import { QUARTER_MS } from '../../format/time';
import { wordsOf } from '../../format/ids';
import { useFormats, useText } from '../../i18n/text';
import { isPoor, useMos } from './figures';

const NAMED_MAX = 3;

/** One line for the floor: the trunks and agents whose calls had poor audio in the last hour, and the way to the report. */
export function PoorAudio(): ReactNode {
  const t = useText();
  const { list } = useFormats();
  const [name, mos] = [useNames(), useMos()];
  const now = useNow(60_000);
  const { data } = useQuery(audioQualityQuery(now - (now % QUARTER_MS) - 4 * QUARTER_MS));
  const poor = [...(data?.trunks ?? []), ...(data?.agents ?? [])].filter((it) => isPoor(it.quality));
  const peer = (row: AudioQualityRow) =>
    name(row.agentId) || (row.trunkId ? t('audio.namedTrunk', { name: wordsOf(row.trunkId) }) : t('audio.noTrunk'));
  const named = poor.slice(0, NAMED_MAX).map((it) => `${peer(it)} (MOS ${mos(it.quality?.mosHundredths ?? 0)})`);
  if (poor.length > NAMED_MAX) named.push(t('audio.more', { count: poor.length - NAMED_MAX }));
  if (poor.length === 0) return null;
  return (
    <p className="small foot">
      <span className="missed">{t('audio.poorLately', { peers: list(named) })} </span>
      <Link to="/audio-quality">{t('audio.title')}</Link>
    </p>
  );
}
