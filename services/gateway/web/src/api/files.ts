/** Files of the gateway. A plain link could not send the key. */

import { saveBlob } from './attachments';
import { fetchSigned } from './client';
import type { Export } from './reports/exports';
import { Problem } from './problem';

/** What the gateway calls the file (RFC 6266); `otherwise` when it gives no name. */
function nameIn(response: Response, otherwise: string): string {
  const header = response.headers.get('content-disposition') ?? '';
  const encoded = /filename\*=UTF-8''([^;]+)/.exec(header)?.[1];
  return encoded ? decodeURIComponent(encoded) : (/filename="([^"]+)"/.exec(header)?.[1] ?? otherwise);
}

/** The language of a table's file: the portal's, but none for plain CSV, which programs read. */
export const fileLanguage = (format?: string): string => (format === 'csv' ? '' : document.documentElement.lang);

/** Has the browser save what stands at a path. `title` replaces the gateway's name, which may have an id, up to its extension. */
export async function save(path: string, name: string, title?: string): Promise<void> {
  const response = await fetchSigned(new Request(path, { cache: 'no-store' }));
  if (!response.ok) throw await Problem.of(response);
  const given = nameIn(response, name);
  saveBlob(await response.blob(), title ? `${title}.${given.split('.').at(-1)}` : given);
}

export interface Recording {
  file: Blob;
  /** Whether it was fetched before its card numbers were silenced. */
  unmasked: boolean;
}

/** A recording, fetched here because an audio element could not send the key. */
export function recordingOf(company: string, contact: string, number: number): Promise<Recording> {
  const [owner, id] = [company, contact].map(encodeURIComponent);
  return recordingAt(`/v1/companies/${owner}/contacts/${id}/recording?recording=${number}`);
}

export async function recordingAt(path: string): Promise<Recording> {
  const response = await fetchSigned(new Request(path, { cache: 'no-store' }));
  if (!response.ok) throw await Problem.of(response);
  return { file: await response.blob(), unmasked: response.headers.get('x-trunkline-masking') === 'pending' };
}

/** Saves a finished export. */
export function saveExport(company: string, of: Export): Promise<void> {
  const [owner, id] = [company, of.exportId].map(encodeURIComponent);
  return save(`/v1/companies/${owner}/exports/${id}/file`, of.fileName);
}
