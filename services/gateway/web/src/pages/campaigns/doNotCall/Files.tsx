import type { ReactNode } from 'react';

import { stateOf, undoFile, type DoNotCallFile } from '../../../api/campaigns/doNotCall';
import { useMay } from '../../../app/session';
import { ServerText, useFormats, useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { DataTable, type Column } from '../../../parts/DataTable';
import { useCampaignWords } from '../words';
import { AddNumbers } from './AddNumbers';
import { useRefresh, type Scope } from './scopes';

const isUndone = (file: DoNotCallFile) => ['undoing', 'undone'].includes(stateOf(file));

/** The latest files of a list. */
export function Files({ scope, of }: { scope: Scope; of: DoNotCallFile[] }): ReactNode {
  const t = useText();
  const { dayTime } = useFormats();
  const refresh = useRefresh();
  const writes = useMay('changeLeads');
  const label = t('campaign.doNotCall.files');
  const columns: Column<DoNotCallFile>[] = [
    { id: 'title', title: label, cell: (it) => <span className="token">{it.title || '–'}</span> },
    { id: 'begun', title: t('campaign.lists.imported'), wide: true, cell: (it) => dayTime(it.begunAtMs) },
    { id: 'result', title: t('campaign.doNotCall.result'), cell: (it) => <FileResult scope={scope} of={it} /> },
  ];
  const undo = (it: DoNotCallFile) =>
    !isUndone(it) && (
      <Action
        title={t('campaign.doNotCall.undo')}
        about={it.title}
        effect={t('campaign.doNotCall.undoEffect')}
        signed={false}
        act={() => undoFile(scope, it.fileId).then(refresh)}
      />
    );
  if (writes) columns.push({ id: 'undo', title: t('campaign.actions'), cell: undo });
  return of.length > 0 && <DataTable label={label} columns={columns} rows={of} id={(it) => it.fileId} />;
}

/** How far a file has come, and what it has changed. */
export function FileResult({ scope, of }: { scope: Scope; of: DoNotCallFile }): ReactNode {
  const t = useText();
  const writes = useMay('changeLeads');
  const state = stateOf(of);
  if (isUndone(of)) return t('campaign.doNotCall.undone', { state });
  const unreadable = Number(of.unreadableCount);
  return (
    <span className="file-result">
      {state === 'importing' && (
        <progress aria-label={t('campaign.lists.importing')} max={of.rowCount} value={of.readCount} />
      )}
      {t('campaign.doNotCall.counts', { scope: scope.id, added: of.addedCount, stopped: of.stoppedCount })}
      {unreadable > 0 && (
        <>
          , <b className="missed">{t('campaign.doNotCall.unreadable', { count: unreadable })}</b>{' '}
          {writes && (
            <AddNumbers scope={scope} title={t('campaign.doNotCall.mend')} about={of.title}>
              <UnreadableRows of={of} />
            </AddNumbers>
          )}
        </>
      )}
      {of.error && (
        <span role="alert" className="missed">
          <ServerText of={of.error} />
        </span>
      )}
    </span>
  );
}

function UnreadableRows({ of: { unreadableRows: rows, unreadableCount } }: { of: DoNotCallFile }): ReactNode {
  const t = useText();
  const word = useCampaignWords();
  return (
    <>
      {[...new Set(rows.map((it) => it.remark))].map((remark) => {
        const lines = rows.filter((it) => it.remark === remark).map((it) => it.lineNumber);
        return (
          <p key={remark}>
            <b>{t('campaign.doNotCall.lines', { count: lines.length, lines: lines.join(', ') })}</b>{' '}
            {word('remark', remark)}
          </p>
        );
      })}
      <p className="small quiet">{t('campaign.doNotCall.mendHelp', { more: Number(unreadableCount) - rows.length })}</p>
    </>
  );
}
