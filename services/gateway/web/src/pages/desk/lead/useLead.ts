import { useQuery } from '@tanstack/react-query';
import { useEffect } from 'react';

import type { Slot } from '../../../api/desk/desk';
import { deskLeadQuery, previewCampaignsQuery } from '../../../api/desk/leads';
import { isVoice } from '../../staff/activity';

/** The lead of a contact. `shown` is false while a call that no campaign made has no answer: the dialler is optional. */
export function useLead(agentId: string, slot: Slot, phase = '') {
  const attempt = slot.contactId.startsWith('ctc_att-');
  const otherCall = !attempt && isVoice(slot);
  const work = useQuery({ ...previewCampaignsQuery(agentId), enabled: otherCall }).data;
  const linkable = otherCall && Boolean(work?.withCampaigns);
  const read = useQuery({ ...deskLeadQuery(agentId, slot.contactId), enabled: attempt || linkable });
  const { data, refetch } = read;
  // The dialler knows a manual call only once its number is dialled, so each stage without a lead asks again.
  const stage = linkable && !data?.lead && slot.activity + phase;
  useEffect(() => {
    if (stage) void refetch();
  }, [stage, refetch]);
  return { read, attempt, shown: attempt || Boolean(data) };
}
