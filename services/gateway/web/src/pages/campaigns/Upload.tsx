import { keepPreviousData, useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';

import {
  importList,
  listsQuery,
  previewQuery,
  upload,
  type CampaignPath,
  type ListFormat,
} from '../../api/campaigns/lists';
import { useFormats, useText } from '../../i18n/text';
import { Failed } from '../../parts/Why';
import { PreviewCounts } from './Remarks';
import { RowTable } from './RowTable';
import { useCampaignWords } from './words';

const ROLES = [
  'other',
  'number',
  'key',
  'name',
  'zone',
  'region',
  'consent',
  'do_not_call',
  'status',
  'email',
  'phone_code',
  'area_code',
  'country',
];
const ENCODINGS = ['utf-8', 'windows-1252', 'windows-1251', 'windows-1250', 'koi8-r', 'ibm866', 'macintosh'];

/** The upload that `UploadButton` begins and `Upload` shows. */
export function useUpload(path: CampaignPath) {
  const [share, setShare] = useState(0);
  const [repeated, setRepeated] = useState(false);
  const sending = useMutation({
    mutationFn: (file: File) => {
      setShare(0);
      setRepeated(false);
      return upload(path, file, setShare);
    },
  });
  const done = (again: boolean) => {
    setRepeated(again);
    sending.reset();
  };
  return { path, share, repeated, sending, done };
}

export function UploadButton({ of: { sending } }: { of: ReturnType<typeof useUpload> }): ReactNode {
  const t = useText();
  return (
    <label className="file">
      {t('campaign.upload.file')}
      <input
        type="file"
        className="unseen"
        accept=".csv,.tsv,.txt,.xlsx"
        disabled={sending.isPending}
        onChange={({ target }) => {
          const file = target.files?.[0];
          if (file) sending.mutate(file);
          target.value = '';
        }}
      />
    </label>
  );
}

/** Shows how an uploaded file would be read, and imports it. */
export function Upload({ of }: { of: ReturnType<typeof useUpload> }): ReactNode {
  const { path, share, repeated, sending, done } = of;
  const t = useText();
  return (
    <>
      {sending.isPending && <progress aria-label={t('campaign.upload.sending')} value={share} />}
      <Failed of={sending} />
      <p role="status">{repeated && t('campaign.upload.repeated')}</p>
      {sending.data && (
        <Preview key={sending.data} path={path} uploadId={sending.data} title={sending.variables.name} done={done} />
      )}
    </>
  );
}

function Preview(props: {
  path: CampaignPath;
  uploadId: string;
  title: string;
  done: (again: boolean) => void;
}): ReactNode {
  const { path, uploadId, title, done } = props;
  const t = useText();
  const word = useCampaignWords();
  const { number } = useFormats();
  const queries = useQueryClient();
  const [format, setFormat] = useState<ListFormat>({ country: '', encoding: '', sheet: '', columns: [] });
  const read = useQuery({ ...previewQuery(path, uploadId, format), placeholderData: keepPreviousData });
  const importing = useMutation({
    mutationFn: () => importList(path, uploadId, format, title),
    onSuccess: async (answer) => {
      await queries.invalidateQueries(listsQuery(path));
      done(answer.repeatedImport);
    },
  });
  const { rows = [], sheets = [], obstacle, format: found } = read.data ?? {};
  const columns = found?.columns ?? [];
  const choose = (name: string, role: string) => {
    // A column that is sent as `other` counts as checked, and loses its remark.
    const kept = columns.filter((it) => it.role !== 'other' || format.columns.some((own) => own.name === it.name));
    setFormat({ ...format, columns: [...kept.filter((it) => it.name !== name), { name, role }] });
  };
  return (
    <section className="list-preview">
      <h2 className="token">{title}</h2>
      <div className="controls">
        <label>
          {t('campaign.upload.country')}
          <input
            size={3}
            maxLength={2}
            placeholder={found?.country}
            onChange={({ target }) => target.value.length !== 1 && setFormat({ ...format, country: target.value })}
          />
        </label>
        {/* Another code page or sheet has other headings, so the chosen roles go. */}
        {sheets.length === 0 && (
          <label>
            {t('campaign.upload.encoding')}
            <select onChange={({ target }) => setFormat({ ...format, encoding: target.value, columns: [] })}>
              {ENCODINGS.map((it) => (
                <option key={it}>{it}</option>
              ))}
            </select>
          </label>
        )}
        {sheets.length > 1 && (
          <label>
            {t('campaign.upload.sheet')}
            <select onChange={({ target }) => setFormat({ ...format, sheet: target.value, columns: [] })}>
              {sheets.map((it) => (
                <option key={it}>{it}</option>
              ))}
            </select>
          </label>
        )}
      </div>
      <div className="controls" role="group" aria-label={t('campaign.upload.roles')}>
        {columns.map(({ name, role }) => (
          <label key={name}>
            {name}
            <select value={role} onChange={({ target }) => choose(name, target.value)}>
              {ROLES.map((it) => (
                <option key={it} value={it}>
                  {word('role', it)}
                </option>
              ))}
            </select>
          </label>
        ))}
      </div>
      <Failed of={read} />
      {obstacle && (
        <p role="alert" className="missed" lang="en">
          {obstacle}
        </p>
      )}
      {read.data && !obstacle && <PreviewCounts preview={read.data} />}
      {rows.length > 0 && (
        <RowTable
          label={t('campaign.upload.first', { count: number(rows.length) })}
          names={columns.map((it) => it.name)}
          rows={rows}
        />
      )}
      <div className="acts foot">
        <button
          type="button"
          className="main"
          disabled={!read.data || read.isFetching || Boolean(obstacle) || importing.isPending}
          onClick={() => importing.mutate()}
        >
          {t('campaign.upload.import')}
        </button>
        <button type="button" onClick={() => done(false)}>
          {t('action.cancel')}
        </button>
      </div>
      <Failed of={importing} />
    </section>
  );
}
