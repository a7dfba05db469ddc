/** The audio quality of legs, by agent and by trunk. */

import { keepPreviousData, queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import type { components } from '../schema';

type Schemas = components['schemas'];
export type AudioQuality = Schemas['trunkline.reporting.v1.AudioQuality'];
export type AudioQualityRow = Schemas['trunkline.reporting.v1.AudioQualityRow'];
export type MeasuredLeg = Schemas['trunkline.reporting.v1.MeasuredLeg'];

const REFRESH_MS = 15_000;

/** Without an end, the period runs until now and is asked for again and again. */
export const audioQualityQuery = (fromMs: number, toMs?: number) =>
  queryOptions({
    queryKey: ['audioQuality', fromMs, toMs],
    queryFn: ({ signal }) => {
      const query = { fromMs: String(fromMs), toMs: String(toMs ?? 0) };
      return body(api.GET('/v1/audio-quality', { params: { query }, signal }));
    },
    refetchInterval: toMs ? false : REFRESH_MS,
    placeholderData: toMs ? undefined : keepPreviousData,
  });
