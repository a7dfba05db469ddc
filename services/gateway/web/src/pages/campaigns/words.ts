import { useIntl } from 'react-intl';

import type { CampaignStatus } from '../../api/campaigns/campaigns';
import type { MessageId } from '../../i18n/languages';
import { useText } from '../../i18n/text';

type Group =
  | 'outcome'
  | 'answeredBy'
  | 'loss'
  | 'remark'
  | 'role'
  | 'fate'
  | 'mode'
  | 'constraint'
  | 'cause'
  | 'source'
  | 'check'
  | 'zoneSource'
  | 'listState'
  | 'lastResult';

/** Translates a word of the dialler. One that this portal does not know yet stays as it is, or becomes `otherwise`. */
export function useCampaignWords(): (group: Group, word: string, otherwise?: string) => string {
  const t = useText();
  const { messages } = useIntl();
  return (group, word, otherwise = word) => {
    const id = `campaign.${group}.${word}`;
    return id in messages ? t(id as MessageId) : otherwise;
  };
}

/** The word of a value such as `DIAL_MODE_PREVIEW`, whose enum has a name of two words. */
export const wordOf = (value: string): string => value.split('_').slice(2).join('_').toLowerCase();

/** Whether something that a person should look at holds the campaign back. */
export const needsAttention = ({ constraint }: { constraint: string }): boolean =>
  ['alarm', 'rules', 'nodes', 'failures', 'budget'].includes(constraint);

/** The word for what holds a campaign back. The pause after a recovery has its own, although the dialler calls it an alarm. */
export function constraintOf(status: CampaignStatus): string {
  const { constraint, detail, keysLost, lineCount, freeAgentCount, wrapUpCount } = status;
  if (constraint === 'agents' && [lineCount, freeAgentCount, wrapUpCount].every((it) => it === '0')) return 'noAgent';
  if (constraint !== 'alarm' || detail !== 'recovery') return constraint;
  return keysLost ? 'keysLost' : 'recovery';
}
