/** The browser phone, as the pages use it. */

import './phone.css';

import type { ReactNode } from 'react';

import { useText } from '../i18n/text';
import { usePhone } from './store';

export { usePhone } from './store';

/** The limits from which a connection counts as poor. */
const POOR = { roundTripMs: 400, lossPercent: 1 };

/** The round trip and the loss of the browser's present call. */
export function ConnectionQuality(): ReactNode {
  const t = useText();
  const { quality } = usePhone();
  if (!quality) return null;
  const poor = quality.roundTripMs > POOR.roundTripMs || quality.lossPercent > POOR.lossPercent;
  return (
    <span className={poor ? 'phone-quality trouble' : 'phone-quality'}>
      <svg viewBox="0 0 16 16" aria-hidden="true">
        <path d={poor ? 'M3 14v-3M8 14V8' : 'M3 14v-3M8 14V7M13 14V2'} />
      </svg>
      <b>{t(poor ? 'phone.quality.poor' : 'phone.quality.good')}</b>
      {t('phone.quality.figures', { ms: quality.roundTripMs, loss: Math.ceil(quality.lossPercent) })}
      {quality.relayed && ', TURN'}
    </span>
  );
}
