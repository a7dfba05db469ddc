import { useMutation, useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { statusQuery, switchCampaign, type CampaignStatus } from '../../api/campaigns/campaigns';
import { useMay } from '../../app/session';
import { useFormats, useText } from '../../i18n/text';
import { Action } from '../../parts/Action';
import { Failed } from '../../parts/Why';
import { useCampaignPath } from './CampaignFrame';
import { constraintOf } from './words';

/** What a person confirms before a campaign starts again, after lost records and after lost keys. */
const RECORD_STEPS = ['calls', 'results', 'optOuts'];
const KEY_STEPS = ['lists', 'consents', 'limits'];

/** What was lost, while a recovery keeps the campaign paused. */
export function useRecoveryLoss(status: CampaignStatus | undefined): string | undefined {
  const t = useText();
  const { dayTime } = useFormats();
  const cause = status && constraintOf(status);
  return status && (cause === 'recovery' || cause === 'keysLost')
    ? t('campaign.recovery.loss', { cause, since: dayTime(status.lostSinceMs) })
    : undefined;
}

/** Starts or pauses the campaign. The page around it keeps the status fresh. */
export function CampaignSwitch({ title }: { title: string }): ReactNode {
  const t = useText();
  const path = useCampaignPath();
  const read = useQuery({ ...statusQuery(path), refetchInterval: false });
  const status = read.data?.campaign?.status;
  const loss = useRecoveryLoss(status);
  const send = (running: boolean) => switchCampaign(path, running).then(() => read.refetch());
  const switching = useMutation({ mutationFn: send });
  if (!useMay('dial') || !status) return null;
  if (loss) {
    return (
      <Action title={t('campaign.start')} about={title} effect={loss} act={() => send(true)} signed={false} main>
        {(status.keysLost ? KEY_STEPS : RECORD_STEPS).map((step) => (
          <label key={step} className="choice">
            <input type="checkbox" required />
            {t('campaign.recovery.step', { step })}
          </label>
        ))}
      </Action>
    );
  }
  return (
    <div>
      <button
        type="button"
        className={status.running ? '' : 'main'}
        onClick={() => switching.isPending || switching.mutate(!status.running)}
      >
        {t(status.running ? 'campaign.pause' : 'campaign.start')}
      </button>
      <Failed of={switching} />
    </div>
  );
}
