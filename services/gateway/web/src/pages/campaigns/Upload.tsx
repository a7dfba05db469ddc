import { keepPreviousData, useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';

import {
  importList,
  listsQuery,
  previewQuery,
  sendListPart,
  upload,
  type CampaignPath,
} from '../../api/campaigns/lists';
import { useText } from '../../i18n/text';
import { Failed } from '../../parts/Why';
import { DETECTED_FORMAT, FileButton, FilePreview } from './FilePreview';
import { PreviewCounts } from './Remarks';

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

/** The upload that `UploadButton` begins and `Upload` shows. */
export function useUpload(path: CampaignPath) {
  const [share, setShare] = useState(0);
  const [repeated, setRepeated] = useState(false);
  const sending = useMutation({
    mutationFn: (file: File) => {
      setShare(0);
      setRepeated(false);
      return upload(file, (part) => sendListPart(path, part), setShare);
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
  return <FileButton title={t('campaign.upload.file')} disabled={sending.isPending} pick={sending.mutate} />;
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
  const queries = useQueryClient();
  const [format, setFormat] = useState(DETECTED_FORMAT);
  const read = useQuery({ ...previewQuery(path, uploadId, format), placeholderData: keepPreviousData });
  const importing = useMutation({
    mutationFn: () => importList(path, uploadId, format, title),
    onSuccess: async (answer) => {
      await queries.invalidateQueries(listsQuery(path));
      done(answer.repeatedImport);
    },
  });
  return (
    <FilePreview
      {...{ title, read, format, setFormat, importing }}
      roles={ROLES}
      start={() => importing.mutate()}
      cancel={() => done(false)}
    >
      {read.data && <PreviewCounts preview={read.data} />}
    </FilePreview>
  );
}
