/** The configuration: its definitions, change sets, documents, history and uploads. */

import { infiniteQueryOptions, queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import { unlessAbsent } from '../problem';
import type { components } from '../schema';

type Schemas = components['schemas'];
export type Plan = Schemas['trunkline.directory.v1.PlanDirectoryResponse'];
export type Change = Schemas['trunkline.directory.v1.Change'];
export type Planned = Schemas['trunkline.directory.v1.PlannedRevision'];
export type Fault = Schemas['trunkline.directory.v1.Problem'];
export type Definition = Schemas['trunkline.directory.v1.Definition'];
export type WireEdit = Required<Schemas['trunkline.directory.v1.Edit']>;
export type ChangeSetPlan = Schemas['trunkline.directory.v1.ChangeSetPlan'];
export type Difference = Schemas['trunkline.directory.v1.Difference'];
export type FieldProblem = Schemas['trunkline.directory.v1.FieldProblem'];
export type Conflict = Schemas['trunkline.directory.v1.Conflict'];
export type Revision = Schemas['trunkline.directory.v1.Revision'];
export type ImportPlan = Schemas['trunkline.directory.v1.PlanAgentImportResponse'];
export type SheetCell = Required<Schemas['trunkline.directory.v1.SheetCell']>;
export type TrialEvent = Schemas['trunkline.directory.v1.TrialEvent'];

const POLL_MS = 15_000;
/** The start of the key of every query that a revision outdates. */
export const DIRECTORY = 'directory';

export const definitionsQuery = queryOptions({
  queryKey: [DIRECTORY, 'definitions'],
  queryFn: ({ signal }) => body(api.GET('/v1/directory/definitions', { signal })),
  structuralSharing: false,
});

/** The number of the last revision: cheap to poll, unlike the definitions. */
export const lastRevisionQuery = queryOptions({
  queryKey: [DIRECTORY, 'last'],
  queryFn: async ({ signal }) => {
    const { revisions } = await body(
      api.GET('/v1/directory/revisions', { params: { query: { pageSize: 1 } }, signal }),
    );
    return revisions[0]?.revision ?? '0';
  },
  refetchInterval: POLL_MS,
});

export const revisionsQuery = (kind = '', key = '') =>
  infiniteQueryOptions({
    queryKey: [DIRECTORY, 'revisions', kind, key],
    queryFn: ({ pageParam, signal }) =>
      body(api.GET('/v1/directory/revisions', { params: { query: { kind, key, beforeRevision: pageParam } }, signal })),
    initialPageParam: '0',
    getNextPageParam: (page) => (page.nextBeforeRevision === '0' ? undefined : page.nextBeforeRevision),
  });

export const revisionQuery = (revision: string) =>
  queryOptions({
    queryKey: ['revision', revision],
    queryFn: ({ signal }) =>
      body(api.GET('/v1/directory/revisions/{revision}', { params: { path: { revision } }, signal })),
  });

/** Revisions that do not count yet, by date. */
export const plannedQuery = queryOptions({
  queryKey: [DIRECTORY, 'planned'],
  queryFn: async ({ signal }) => (await body(api.GET('/v1/directory/planned', { signal }))).revisions,
  refetchInterval: unlessAbsent(2 * POLL_MS),
});

export const planChangeSet = (edits: WireEdit[], effectiveAtMs: string, signal: AbortSignal) =>
  body(api.POST('/v1/directory/changes:plan', { body: { edits, effectiveAtMs }, signal }));

export const applyChangeSet = (request: Schemas['trunkline.directory.v1.ApplyChangeSetRequest']) =>
  body(api.POST('/v1/directory/changes:apply', { body: request }));

export const planRestore = (revision: string) =>
  body(api.GET('/v1/directory/revisions/{revision}/restore', { params: { path: { revision } } }));

export const planAgentImport = (
  request: Schemas['trunkline.directory.v1.PlanAgentImportRequest'],
  signal: AbortSignal,
) => body(api.POST('/v1/directory/agent-import:plan', { body: request, signal }));

export const tryFlow = (
  flow: string,
  request: { edits: WireEdit[]; caller: string; calledAtMs: string; replies: string[] },
) => body(api.POST('/v1/flows/{flow_id}:try', { params: { path: { flow_id: flow } }, body: request }));

/** The configuration in force, or that of a revision, as YAML. */
export const documentOf = async (revision = '0') =>
  (await body(api.GET('/v1/directory/document', { params: { query: { revision } } }))).document;

export const planDirectory = (fileName: string, document: string, forced: boolean) =>
  body(api.POST('/v1/directory:plan', { body: { fileName, document, forced } }));

export const applyDirectory = (request: Schemas['trunkline.directory.v1.ApplyDirectoryRequest']) =>
  body(api.POST('/v1/directory:apply', { body: request }));

export const withdrawRevision = (revision: string, author: string) =>
  body(api.POST('/v1/directory:withdraw', { body: { revision, author } }));

export const storeAudio = async (samples: Uint8Array) =>
  (await body(api.POST('/v1/directory/audio', { body: { samples: base64(samples) } }))).sha256;

export async function audioOf(sha256: string): Promise<Uint8Array<ArrayBuffer>> {
  const { samples } = await body(api.GET('/v1/directory/audio/{sha256}', { params: { path: { sha256 } } }));
  return Uint8Array.from(atob(samples), (it) => it.charCodeAt(0));
}

export function base64(bytes: Uint8Array): string {
  let text = '';
  for (let at = 0; at < bytes.length; at += 8192) text += String.fromCharCode(...bytes.subarray(at, at + 8192));
  return btoa(text);
}
