import type { ReactNode } from 'react';

import { useFormats, useText } from '../../i18n/text';
import type { Part } from '../../charts/Columns';
import type { CallSearch, Figure } from '../contacts/calls';
import { CallsLink } from '../contacts/CallsLink';
import type { Tally } from './tally';

/** What became of calls, from the best to the worst: the order of the stacks and of the key. */
export function outcomes(of: Tally): Part[] {
  return [
    { tone: 'kept', count: of.inTime },
    { tone: 'missed-soft', count: of.later },
    { tone: 'gone', count: of.abandoned },
    { tone: 'free', count: of.left },
    { tone: 'wait', count: of.waiting },
  ];
}

const WORDS = {
  kept: 'outcome.inTime',
  'missed-soft': 'outcome.later',
  gone: 'outcome.abandoned',
  free: 'outcome.left',
  wait: 'outcome.waiting',
} as const;

const FIGURES: Record<string, Figure> = {
  kept: 'answered_in_time',
  'missed-soft': 'answered_late',
  gone: 'abandoned',
  free: 'flowed_out',
  wait: 'waiting',
};

interface Props {
  of: Tally;
  company: string;
  /** The filter for the contacts of the tally. */
  calls: CallSearch;
}

/** The counts of a tally with their colours. They add up to the contacts that were offered. */
export function Key({ of, company, calls }: Props): ReactNode {
  const t = useText();
  const { number } = useFormats();
  const shown = outcomes(of).filter(({ count }, index) => count > 0 || index < 3);
  return (
    <p className="key small">
      {shown.map(({ tone, count }) => (
        <span key={tone}>
          <i className={`fill-${tone}`} />
          <CallsLink company={company} of={count > 0 ? { ...calls, figure: FIGURES[tone] } : null}>
            <b>{number(count)}</b>
          </CallsLink>{' '}
          {t(WORDS[tone as keyof typeof WORDS])}
        </span>
      ))}
    </p>
  );
}

/** The same as one line of text. */
export function useOutcomeText(): (of: Tally) => string {
  const t = useText();
  const { number } = useFormats();
  return (of) =>
    outcomes(of)
      .filter((part) => part.count > 0)
      .map(({ tone, count }) => `${number(count)} ${t(WORDS[tone as keyof typeof WORDS])}`)
      .join(', ');
}
