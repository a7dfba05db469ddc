import './imports.css';

import { useMutation, useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import { Dialog, Heading, Modal, ModalOverlay } from 'react-aria-components';

import { upload } from '../../../api/attachments';
import {
  importIntervals,
  planIntervalImport,
  type IntervalFile,
  type IntervalPlan,
} from '../../../api/reports/intervalImports';
import { useText } from '../../../i18n/text';
import { FilePicker } from '../../../parts/FilePicker';
import { Failed, Refusal } from '../../../parts/Why';
import { SPREADSHEET_FILES } from '../../admin/lists/spreadsheet';
import { useRefresh } from '../useRefresh';
import { ImportPreview } from './ImportPreview';
import { pack } from './packing';

const KINDS = ['INTERVAL_IMPORT_KIND_HISTORY', 'INTERVAL_IMPORT_KIND_CLIENT_FORECAST'] as const;
/** Each plan sends the whole file, so changes in quick succession make one request. */
const PLAN_DELAY_MS = 250;

interface ChosenFile {
  fileName: string;
  content: string;
  /** Tells one choice of a file from the next. */
  chosenAt: number;
}

const focus = (button: HTMLElement | null) => button?.focus();

/** Imports a client's history or its own forecast, after a preview. */
export default function ImportDialog({ company, close }: { company: string; close: () => void }): ReactNode {
  const t = useText();
  const refresh = useRefresh();
  const [kind, setKind] = useState<(typeof KINDS)[number]>(KINDS[0]);
  const [options, setOptions] = useState<IntervalFile>({});
  const opening = useMutation({
    mutationFn: async (picked: File): Promise<ChosenFile> => {
      const sent = await pack(picked);
      if (typeof sent === 'string') throw new Refusal(t(`intervalImport.${sent}`));
      return { ...(await upload(sent)), chosenAt: performance.now() };
    },
    gcTime: 0,
  });
  const file = opening.data;
  const { read, request, plan } = usePlan(company, file, { ...options, kind });
  const importing = useMutation({ mutationFn: () => importIntervals(company, request), onSuccess: refresh, gcTime: 0 });
  const change = (next: IntervalFile) => {
    importing.reset();
    setOptions((old) => ({ ...old, ...next }));
  };
  const open = (picked: File) => {
    importing.reset();
    setOptions({});
    opening.mutate(picked);
  };
  const chooseKind = (next: typeof kind) => {
    setKind(next);
    change({ columns: [] });
  };
  const reading = opening.isPending || read.isFetching;
  const problemCount = read.data?.problems.length;
  const verdict = problemCount
    ? t('intervalImport.problems', { count: problemCount })
    : read.data && t('intervalImport.ready');
  return (
    <ModalOverlay className="overlay" isOpen onOpenChange={close} isKeyboardDismissDisabled={importing.isPending}>
      <Modal className={`modal interval-import ${plan && !importing.data ? 'with-preview' : ''}`}>
        <Dialog>
          <Heading slot="title">{t('intervalImport.import')}</Heading>
          {importing.data ? (
            <>
              <p role="alert" className="lead token">
                {t('intervalImport.done', { count: Number(importing.data.contactCount), file: file?.fileName ?? '' })}
              </p>
              <footer>
                <button type="button" className="main" ref={focus} onClick={close}>
                  {t('intervalImport.close')}
                </button>
              </footer>
            </>
          ) : (
            <>
              <fieldset disabled={importing.isPending}>
                <div className="marks" role="radiogroup" aria-label={t('intervalImport.kind')}>
                  {KINDS.map((it) => (
                    <label key={it} className="tick">
                      <input type="radio" name="kind" checked={it === kind} onChange={() => chooseKind(it)} />
                      {t('intervalImport.kind.value', { kind: it })}
                    </label>
                  ))}
                </div>
                <p className="quiet">{t('intervalImport.kindEffect', { kind })}</p>
                <div className="source">
                  {file ? <b className="token">{file.fileName} </b> : <p>{t('intervalImport.lead')}</p>}
                  <FilePicker className={file ? 'link' : 'drop'} accept={`${SPREADSHEET_FILES},.gz`} pick={open}>
                    {t(file ? 'setup.import.replace' : 'setup.import.drop')}
                  </FilePicker>
                </div>
                {plan && <ImportPreview {...{ company, plan, options, change }} stale={reading || !read.data} />}
              </fieldset>
              <footer>
                <Failed of={{ error: opening.error ?? importing.error ?? read.error }} />
                <div className="acts">
                  <button
                    type="button"
                    className="main"
                    disabled={problemCount !== 0 || reading || importing.isPending}
                    onClick={() => importing.mutate()}
                  >
                    {t('campaign.upload.import')}
                  </button>
                  <button type="button" disabled={importing.isPending} onClick={close}>
                    {t('action.cancel')}
                  </button>
                  {read.isError && (
                    <button type="button" onClick={() => void read.refetch()}>
                      {t('intervalImport.retry')}
                    </button>
                  )}
                  <p role="status" className={problemCount ? 'missed' : ''}>
                    {importing.isPending
                      ? t('intervalImport.importing')
                      : reading
                        ? t('setup.import.reading')
                        : verdict}
                  </p>
                </div>
                {plan && <p className="small quiet">{t('intervalImport.effect')}</p>}
              </footer>
            </>
          )}
        </Dialog>
      </Modal>
    </ModalOverlay>
  );
}

/** `read` is the plan of exactly these options. `plan` is the file's latest, whose controls stay during a request and after a failure. */
function usePlan(company: string, file: ChosenFile | undefined, options: IntervalFile) {
  const { chosenAt, ...source } = file ?? {};
  const request: IntervalFile = { ...source, ...options };
  const read = useQuery({
    queryKey: ['interval import', company, chosenAt, options],
    queryFn: async ({ signal }) => {
      await new Promise((resolve) => setTimeout(resolve, PLAN_DELAY_MS));
      return planIntervalImport(company, request, signal);
    },
    enabled: file !== undefined,
    staleTime: Infinity,
    retry: false,
    gcTime: 0,
  });
  const [latest, setLatest] = useState<{ chosenAt: number | undefined; plan: IntervalPlan }>();
  if (read.data && read.data !== latest?.plan) setLatest({ chosenAt, plan: read.data });
  return { read, request, plan: latest?.chosenAt === chosenAt ? latest?.plan : undefined };
}
