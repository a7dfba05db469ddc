/** Speech figures, transcripts and the search in them. */

import { infiniteQueryOptions, queryOptions, useQuery } from '@tanstack/react-query';

import { api, body } from '../../api/client';
import type { components } from '../../api/schema';

export type Speech = components['schemas']['trunkline.quality.v1.GetCallTranscriptResponse'];
export type Line = components['schemas']['trunkline.quality.v1.TranscriptLine'];
export type SpeechReport = components['schemas']['trunkline.quality.v1.GetSpeechReportResponse'];

/** Each request is an entry of the audit log, so a transcript that waits is asked for rarely. */
const WAITING_MS = 30_000;

export function useSpeech(company_id: string, contact_id: string, recording = 1) {
  return useQuery({
    queryKey: ['speech', company_id, contact_id, recording],
    queryFn: ({ signal }) => {
      const params = { path: { company_id, contact_id }, query: { recording } };
      return body(api.GET('/v1/companies/{company_id}/contacts/{contact_id}/recording/transcript', { params, signal }));
    },
    refetchOnWindowFocus: false,
    refetchInterval: ({ state }) => state.data?.state === 'TRANSCRIPT_STATE_WAITING' && WAITING_MS,
  });
}

interface Period {
  fromMs: string;
  toMs: string;
}

export const speechReportQuery = (company_id: string, query: Period) =>
  queryOptions({
    queryKey: ['speech report', company_id, query],
    queryFn: ({ signal }) =>
      body(api.GET('/v1/companies/{company_id}/speech', { params: { path: { company_id }, query }, signal })),
  });

export const searchQuery = (company_id: string, query: string, period: Period) =>
  infiniteQueryOptions({
    queryKey: ['transcripts', company_id, query, period],
    queryFn: ({ pageParam: pageToken, signal }) => {
      const request = { params: { path: { company_id } }, body: { query, pageToken, ...period }, signal };
      return body(api.POST('/v1/companies/{company_id}/transcripts:search', request));
    },
    initialPageParam: '',
    getNextPageParam: (page) => page.nextPageToken || undefined,
    enabled: query !== '',
    refetchOnWindowFocus: false,
  });
