import { keepPreviousData, useMutation, useQuery } from '@tanstack/react-query';
import { useId, useState, type ReactNode } from 'react';

import { importFile, sendFilePart } from '../../../api/campaigns/doNotCall';
import { upload } from '../../../api/campaigns/lists';
import { useFormats, useText } from '../../../i18n/text';
import { Failed } from '../../../parts/Why';
import { DETECTED_FORMAT, FilePreview } from '../FilePreview';
import { ScopeChoice, useRefresh, type Scope } from './scopes';

const ROLES = ['other', 'number', 'email', 'area_code', 'phone_code', 'country'];
const ONCE = { staleTime: Infinity, gcTime: 0 };

interface Props {
  file: File;
  scopes: Scope[];
  initial: Scope;
  /** Gets the list whose import has begun, or nothing after a cancellation. */
  done: (scope?: Scope) => void;
}

/** Sends a do-not-call file, asks for its list, shows what it would change, and imports it. */
export function FileUpload({ file, scopes, initial, done }: Props): ReactNode {
  const t = useText();
  const { number } = useFormats();
  const refresh = useRefresh();
  const [scope, setScope] = useState(initial);
  const [format, setFormat] = useState(DETECTED_FORMAT);
  const [share, setShare] = useState(0);
  // An upload belongs to one client or to the operator, so a change between the two sends the file again.
  const sent = useQuery({
    queryKey: ['upload', useId(), scope.company],
    queryFn: ({ signal }) => upload(file, (part) => sendFilePart(scope.company, part, signal), setShare),
    ...ONCE,
  });
  const uploadId = sent.data ?? '';
  const read = useQuery({
    queryKey: ['preview', uploadId, format, scope.id],
    queryFn: () => importFile(scope, { uploadId, format, dryRun: true }),
    select: (it) => it.preview,
    enabled: uploadId !== '',
    placeholderData: keepPreviousData,
    ...ONCE,
  });
  const importing = useMutation({
    mutationFn: (to: Scope) => importFile(to, { uploadId, format, title: file.name }).then(refresh),
    onSuccess: (_, to) => done(to),
  });
  const { counts, more } = read.data ?? {};
  const controls = (
    <>
      <ScopeChoice of={scopes} value={scope} pick={setScope} />
      {sent.isFetching && <progress aria-label={t('campaign.upload.sending')} value={share} />}
      {sent.error && <Failed of={sent} />}
    </>
  );
  return (
    <FilePreview
      {...{ read, format, setFormat, controls, importing }}
      title={file.name}
      roles={ROLES}
      start={() => importing.mutate(scope)}
      cancel={() => done()}
    >
      <p className="campaign-notice">
        {t('campaign.doNotCall.everyNumber')} {t('campaign.doNotCall.effect', { scope: scope.id })}
      </p>
      {counts && (
        <p>
          {t('campaign.doNotCall.preview', {
            scope: scope.id,
            rows: counts.readCount,
            added: counts.addedCount,
            stopped: counts.stoppedCount,
            unreadable: counts.unreadableCount,
          })}{' '}
          {more && t('campaign.upload.counted', { count: number(counts.readCount) })}
        </p>
      )}
    </FilePreview>
  );
}
