import { useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';

import { installationQuery } from '../../../api/admin/installation';
import { useFormats, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import type { StepProps } from './Step';

export function BackupStep({ state }: StepProps): ReactNode {
  const t = useText();
  const { date, time } = useFormats();
  const status = useQuery(installationQuery);
  const [shown, setShown] = useState(false);
  const at = status.data?.backedUpAtMs ?? 0;
  return (
    <>
      {state === 'done' && <p>{t('start.backup.done', { date: date(at), time: time(at) })}</p>}
      {(state === 'open' || state === 'configured') && <p className="late short">{t(`start.backup.${state}`)}</p>}
      <Late of={status} />
      <div className="acts">
        <button type="button" aria-expanded={shown} onClick={() => setShown(!shown)}>
          {t('start.backup.how')}
        </button>
      </div>
      {shown && (
        <div className="whole small">
          <p>{t('start.backup.place')}</p>
          <pre>{'[backup]\nplace = "/mnt/backups/trunkline"'}</pre>
          <p>{t('start.backup.run')}</p>
          <pre>{'trunkline backup\nsystemctl enable --now trunkline-backup.timer trunkline-backup-verify.timer'}</pre>
          <p>{t('start.backup.guide')}</p>
        </div>
      )}
    </>
  );
}
