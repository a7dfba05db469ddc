import type { ReactNode } from 'react';

import type { CampaignDay } from '../../api/campaigns/lists';
import { useFormats, useText } from '../../i18n/text';
import { DataTable, type Column } from '../../parts/DataTable';
import { useCampaignWords } from './words';

type Verdict = NonNullable<CampaignDay['machines']>['verdicts'][number];

/** What answering machine detection said, what agents met, and how many messages were left. */
export function Machines({ of, title }: { of: CampaignDay['machines']; title: string }): ReactNode {
  const t = useText();
  const word = useCampaignWords();
  const { number, percent } = useFormats();
  if (!of) return null;
  const [agreed, hints] = [Number(of.agreedCount), Number(of.hintCount)];
  const [left, missed] = [Number(of.messageLeftCount), Number(of.messageMissedCount)];
  const withMessages = left > 0 || missed > 0;
  if (of.verdicts.length === 0 && !withMessages) return null;
  // The counts decide, because a campaign's mode can change within a period.
  const withAgents = of.verdicts.some((it) => it.personCount !== '0' || it.machineCount !== '0');
  const figure = (id: Exclude<keyof Verdict, 'answeredBy'>): Column<Verdict> => ({
    id,
    title: t(`campaign.machines.${id}`),
    figure: true,
    cell: (it) => number(it[id]),
  });
  const columns: Column<Verdict>[] = [
    { id: 'verdict', title: t('campaign.machines.verdict'), cell: (it) => word('answeredBy', it.answeredBy) },
    { ...figure('callCount'), wide: withAgents },
    ...(withAgents ? [figure('personCount'), figure('machineCount')] : []),
  ];
  return (
    <section>
      <h2>{title}</h2>
      {hints > 0 && (
        <p className="said">{t('campaign.machines.agreed', { agreed, hints, share: percent(agreed / hints) })}</p>
      )}
      {withMessages && <p className="said">{t('campaign.machines.messages', { left, missed })}</p>}
      {of.verdicts.length > 0 && (
        <DataTable label={title} columns={columns} rows={of.verdicts} id={(it) => it.answeredBy} />
      )}
      {withAgents && <p className="said small quiet">{t('campaign.machines.note')}</p>}
    </section>
  );
}
