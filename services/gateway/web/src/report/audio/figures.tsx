import { useMemo, type ReactNode } from 'react';

import type { AudioQuality } from '../../api/reports/audioQuality';
import { useFormats, useText } from '../../i18n/text';
import type { Column } from '../../parts/DataTable';

const RATINGS = { AUDIO_RATING_FAIR: 'audio.fair', AUDIO_RATING_POOR: 'audio.poor' } as const;

export const isPoor = (quality: AudioQuality | undefined): boolean => quality?.rating === 'AUDIO_RATING_POOR';

/** Formats a MOS that comes in hundredths. */
export function useMos(): (hundredths: number) => string {
  const { locale } = useFormats();
  return useMemo(() => {
    const format = new Intl.NumberFormat(locale, { minimumFractionDigits: 2, maximumFractionDigits: 2 });
    return (hundredths) => format.format(hundredths / 100);
  }, [locale]);
}

/** A MOS, with a word when it is not good: colour alone would not reach every reader. */
function Mos({ of }: { of: AudioQuality | undefined }): ReactNode {
  const t = useText();
  const mos = useMos();
  if (!of?.mosHundredths) return '–';
  const word = of.rating === 'AUDIO_RATING_FAIR' || of.rating === 'AUDIO_RATING_POOR' ? t(RATINGS[of.rating]) : '';
  return (
    <span className={isPoor(of) ? 'missed' : undefined}>
      {word && `${word} · `}
      <b>{mos(of.mosHundredths)}</b>
    </span>
  );
}

/** The columns of MOS, loss, jitter and round trip. */
export function useQualityColumns<T extends { quality?: AudioQuality }>(): Column<T>[] {
  const t = useText();
  const { percent, exactNumber } = useFormats();
  return useMemo(() => {
    // Times are 64-bit numbers, which JSON has as text. The others are basis points.
    const text = (it: number | string) =>
      typeof it === 'string' ? exactNumber(it, 'millisecond') : percent(it / 10_000);
    const column = (
      id: 'lossIn' | 'lossOut' | 'peakLoss' | 'jitter' | 'roundTrip',
      of: (it: AudioQuality) => number | string | undefined,
    ): Column<T> => {
      const value = (row: T) => (row.quality?.mosHundredths ? of(row.quality) : undefined) ?? null;
      const cell = (row: T) => {
        const it = value(row);
        return it === null ? '–' : text(it);
      };
      return {
        id,
        title: t(`audio.${id}`),
        cell,
        by: (row) => Number(value(row) ?? -1),
        figure: true,
        wide: id !== 'lossIn',
      };
    };
    return [
      {
        id: 'mos',
        title: t('audio.mos'),
        cell: (row) => <Mos of={row.quality} />,
        by: (row) => row.quality?.mosHundredths ?? Infinity,
        figure: true,
      },
      column('lossIn', (it) => it.inboundLossBasisPoints),
      column('lossOut', (it) => it.outboundLossBasisPoints),
      column('peakLoss', (it) => it.peakLossBasisPoints),
      column('jitter', (it) => it.jitterMs),
      column('roundTrip', (it) => it.roundTripMs),
    ];
  }, [t, percent, exactNumber]);
}
