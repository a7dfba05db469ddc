/** A campaign's call lists, and what it has achieved with them. */

import { queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import { fileLanguage, save } from '../files';
import type { components } from '../schema';

type Schemas = components['schemas'];
export type LeadList = Schemas['trunkline.dialler.v1.LeadList'];
export type LeadRow = Schemas['trunkline.dialler.v1.LeadRow'];
export type RemarkCount = Schemas['trunkline.dialler.v1.RemarkCount'];
export type ListPreview = Schemas['trunkline.dialler.v1.PreviewListResponse'];
export type ListFormat = NonNullable<Schemas['trunkline.dialler.v1.PreviewListRequest']['format']>;
export type FilePart = Record<'uploadId' | 'byteCount' | 'offset' | 'content', string>;
export type Funnel = Schemas['trunkline.dialler.v1.GetFunnelResponse'];
export type CampaignDay = Schemas['trunkline.dialler.v1.GetCampaignDayResponse'];
export type Compliance = Schemas['trunkline.dialler.v1.ComplianceFigures'];

/** Names a campaign as the paths of the interface do. */
export interface CampaignPath {
  company_id: string;
  campaign_id: string;
}

const BASE = '/v1/companies/{company_id}/campaigns/{campaign_id}';
const PART_BYTES = 512 * 1024;
const IMPORTING_MS = 500;
const RUNNING_MS = 5000;
/** Billing adds up a whole month for each answer. */
const MONTH_MS = 30_000;

export const listsQuery = (path: CampaignPath) =>
  queryOptions({
    queryKey: ['campaign', path, 'lists'],
    queryFn: ({ signal }) => body(api.GET(`${BASE}/lists`, { params: { path }, signal })),
    refetchInterval: ({ state }) =>
      state.data?.lists.some((it) => it.state === 'importing') ? IMPORTING_MS : RUNNING_MS,
  });

export const rowsPage = (of: CampaignPath, list: string, fate: string, afterLineNumber: string) =>
  body(
    api.GET(`${BASE}/lists/{list_id}/rows`, {
      params: { path: { ...of, list_id: list }, query: { fate, afterLineNumber } },
    }),
  );

function base64(part: Blob): Promise<string> {
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.addEventListener('load', () => resolve(String(reader.result).split(',')[1] ?? ''));
    reader.addEventListener('error', () => reject(reader.error));
    reader.readAsDataURL(part);
  });
}

export const sendListPart = (path: CampaignPath, part: FilePart) =>
  body(api.POST(`${BASE}/uploads`, { params: { path }, body: part }));

/** Sends a file in parts, and gives the id of its upload. `progress` gets the share that has arrived. */
export async function upload(
  file: File,
  send: (part: FilePart) => ReturnType<typeof sendListPart>,
  progress: (share: number) => void,
): Promise<string> {
  let [uploadId, offset] = ['', 0];
  do {
    const content = await base64(file.slice(offset, offset + PART_BYTES));
    const part = { uploadId, byteCount: String(file.size), offset: String(offset), content };
    const answer = await send(part);
    [uploadId, offset] = [answer.uploadId, Number(answer.receivedByteCount)];
    progress(offset / file.size);
  } while (offset < file.size);
  return uploadId;
}

export const previewQuery = (of: CampaignPath, uploadId: string, format: ListFormat) =>
  queryOptions({
    queryKey: ['preview', uploadId, format],
    queryFn: ({ signal }) => {
      const params = { path: { ...of, upload_id: uploadId } };
      return body(api.POST(`${BASE}/uploads/{upload_id}/preview`, { params, body: { format }, signal }));
    },
    staleTime: Infinity,
  });

export const importList = (path: CampaignPath, uploadId: string, format: ListFormat, title: string) =>
  body(api.POST(`${BASE}/lists`, { params: { path }, body: { uploadId, format, title } }));

const base = (of: CampaignPath) =>
  `/v1/companies/${encodeURIComponent(of.company_id)}/campaigns/${encodeURIComponent(of.campaign_id)}`;

export const saveResults = (of: CampaignPath, list: string, format: string) =>
  save(
    `${base(of)}/lists/${encodeURIComponent(list)}/results?format=${format}&language=${fileLanguage(format)}`,
    'results',
  );

export const saveAttempts = (of: CampaignPath, period: string, format: string) =>
  save(`${base(of)}/attempts?${new URLSearchParams({ period, format, language: fileLanguage(format) })}`, 'attempts');

export const funnelQuery = (path: CampaignPath) =>
  queryOptions({
    queryKey: ['campaign', path, 'funnel'],
    queryFn: ({ signal }) => body(api.GET(`${BASE}/funnel`, { params: { path }, signal })),
    refetchInterval: RUNNING_MS,
  });

export const dayQuery = (path: CampaignPath) =>
  queryOptions({
    queryKey: ['campaign', path, 'day'],
    queryFn: ({ signal }) => body(api.GET(`${BASE}/day`, { params: { path }, signal })),
    refetchInterval: RUNNING_MS,
  });

/** Of the current month when `period` is empty. */
export const complianceQuery = (path: CampaignPath, period: string) =>
  queryOptions({
    queryKey: ['campaign', path, 'compliance', period],
    queryFn: ({ signal }) => body(api.GET(`${BASE}/compliance`, { params: { path, query: { period } }, signal })),
    refetchInterval: MONTH_MS,
  });

export const queueChargesQuery = (company: string) =>
  queryOptions({
    queryKey: ['queue-charges', company],
    queryFn: ({ signal }) =>
      body(api.GET('/v1/companies/{company_id}/queue-charges', { params: { path: { company_id: company } }, signal })),
    refetchInterval: MONTH_MS,
  });
