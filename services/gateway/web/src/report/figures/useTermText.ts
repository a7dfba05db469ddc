import { useMemo } from 'react';

import { useNames } from '../../api/names';
import type { Term, TermValue } from '../../api/reports/reporting';
import { duration, preciseDuration } from '../../format/duration';
import type { MessageId } from '../../i18n/languages';
import { useFormats, useText } from '../../i18n/text';
import { definitionId } from './definitions';
import { displayed, margin, METRICS, repeats } from './terms';

const COUNTED_WHEN: Record<string, MessageId> = { left: 'def.countedWhenLeft', ended: 'def.countedWhenEnded' };

/** Terms in the reader's words. */
export function useTermText(company: string) {
  const t = useText();
  const { percent, number, shortPercent, exactNumber, mark } = useFormats();
  const name = useNames(company);
  return useMemo(() => {
    /** A value in the term's unit. */
    const value = (term: Term, of: TermValue | undefined) => {
      if (!of) return '–';
      // A value that misses the target must not read like the target.
      const narrow = margin(term, of, displayed) === 0 && (margin(term, of) ?? 0) < 0;
      if (term.unit !== 'share')
        return narrow ? preciseDuration(Math.ceil(+of.valueMs / 100) * 100, mark) : duration(+of.valueMs);
      return narrow ? shortPercent(of.basisPoints / 10_000) : percent(displayed(term, of) / 10_000);
    };
    const seconds = (ms: string) => t('unit.second', { count: exactNumber(String(Number(ms) / 1000)) });
    /** The distance from the displayed value to the agreed one, so that the three add up on the page. */
    const distance = (term: Term) => {
      const far = Math.abs(margin(term, term.soFar, displayed) ?? 0);
      const missed = term.verdict === 'missed';
      if (far === 0) return t(missed ? 'term.justMissed' : 'term.exactly');
      if (term.unit !== 'share') return t(missed ? 'term.timeOver' : 'term.timeSpare', { time: duration(far) });
      const points = number(far / 100);
      if (!missed) return t('term.pointsSpare', { points });
      return t(term.moreIsBetter ? 'term.pointsShort' : 'term.pointsOver', { points });
    };
    /** What is measured, before exclusions. */
    const formula = (term: Term) => {
      const time = term.thresholdMs === '0' ? t('def.agreedTime') : seconds(term.thresholdMs);
      if (term.metric !== 'service_level' && term.metric !== 'intervals_kept') {
        return [t(definitionId(term.metric, term.definition), { time })];
      }
      // The limit for short abandons is named apart, with the term's own value.
      const variant = term.definition === 'genesys_no_short' ? 'genesys' : term.definition;
      const level = [t(definitionId('service_level', variant), { time })];
      if (variant === 'own') {
        for (const what of ['abandons', 'flowOuts', 'callbacks'] as const) {
          if (term[what]) level.push(t('def.treatment', { what, how: term[what] }));
        }
      }
      const target = shortPercent(term.intervalTargetBasisPoints / 10_000);
      return term.metric === 'intervals_kept' ? [t('def.intervalsAt', { target }), ...level] : level;
    };
    return {
      value,
      title: (term: Term) => {
        const id = METRICS[term.metric];
        return id ? t(id) : term.term;
      },
      agreed: (term: Term) => {
        const share = term.unit === 'share' && term.agreed;
        const limit = share ? shortPercent(share.basisPoints / 10_000) : value(term, term.agreed);
        return t(term.moreIsBetter ? 'term.atLeast' : 'term.atMost', { value: limit });
      },
      /** The verdict in words: the distance from what was agreed, or in how many of its periods a term was missed. */
      status: (term: Term) => {
        if (term.verdict === 'open') return t('term.open');
        if (!repeats(term)) return distance(term);
        const { period, missedPeriodCount: missed, periodCount: all } = term;
        return missed > 0 ? t('term.missedIn', { period, missed, all }) : t('term.keptEach', { period });
      },
      /** What exactly is measured, with everything that is left out. */
      definition: (term: Term) => {
        const when = COUNTED_WHEN[term.countedWhen];
        const parts = [
          ...formula(term),
          term.shortAbandonMs !== '0' && t('def.shortExcluded', { time: seconds(term.shortAbandonMs) }),
          term.queueIds.length > 0 && t('def.queues', { queues: term.queueIds.map(name).join(', ') }),
          term.calendarId && t(/response|resolution/.test(term.metric) ? 'def.clockHours' : 'def.hours'),
          when && t(when),
        ];
        return parts.filter(Boolean).join('. ');
      },
    };
  }, [t, percent, number, shortPercent, exactNumber, mark, name]);
}
