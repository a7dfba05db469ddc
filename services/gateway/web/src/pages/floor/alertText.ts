/** Alerts in the reader's words. */

import type { Alert, AlertSubject } from '../../api/floor';
import { useNames } from '../../api/names';
import { allAgents, useQueues } from '../../api/operator';
import { duration } from '../../format/duration';
import { useFormats, useText } from '../../i18n/text';
import { useSiteNames } from './siteNames';

const NAMED_COUNT_MAX = 3;

export const keyOf = ({ kind, siteId, acknowledgedUntilMs, subjects: [first] }: Alert): string =>
  [kind, siteId, acknowledgedUntilMs, first?.queueId].join(' ');

/** Returns the heading of an alert, the sentence below it, and the client of a single queue. */
export function useAlertText(
  now: number,
): (alert: Alert) => { title: string; detail: string; client?: string | undefined } {
  const t = useText();
  const [name, siteName] = [useNames(), useSiteNames()];
  const { date, percent, shortPercent } = useFormats();
  const queues = useQueues().all;
  const queueOf = (subject: AlertSubject) => queues?.find((it) => it.queueId === subject.queueId);
  const firstNames = (subjects: AlertSubject[], nameOf: (subject: AlertSubject) => string) => {
    const [first, count] = [
      subjects.slice(0, NAMED_COUNT_MAX).map(nameOf).join(', '),
      subjects.length - NAMED_COUNT_MAX,
    ];
    return count > 0 ? t('alert.andMore', { first, count }) : first;
  };
  return ({ kind, subjects, siteId }) => {
    const [worst] = subjects;
    if (!worst) return { title: '', detail: '' };
    const [count, time] = [subjects.length, duration(now - Number(worst.sinceMs))];
    if (kind === 'ALERT_KIND_UNREACHABLE') {
      const title = t(siteId ? 'alert.unreachableAt' : 'alert.unreachable', { count, site: siteName(siteId) });
      return { title, detail: t('alert.noCalls', { names: firstNames(subjects, (it) => name(it.agentId)) }) };
    }
    if (kind === 'ALERT_KIND_LONG_BREAK') {
      const reason = allAgents.now().all?.find((it) => it.agentId === worst.agentId)?.reason || t('agent.notReady');
      const values = { name: name(worst.agentId), reason, time, limit: duration(Number(worst.limitMs)) };
      return { title: t('alert.overdue', { count }), detail: t('alert.longestBreak', values) };
    }
    if (kind === 'ALERT_KIND_AGENT_CALL_LIMIT') {
      const detail = t('alert.agentCallLimitDetail', { names: firstNames(subjects, (it) => name(it.agentId)) });
      return { title: t('alert.agentCallLimit', { count }), detail };
    }
    if (count > 1) {
      const detail = firstNames(subjects, (it) => `${name(it.queueId)} (${name(queueOf(it)?.companyId ?? '')})`);
      return { title: t('alert.queues', { kind, count }), detail };
    }
    const queue = queueOf(worst);
    const cause =
      queue?.switched?.mode === 'QUEUE_MODE_DRAINED' && kind === 'ALERT_KIND_QUEUE_STOPPED' ? 'drained' : kind;
    const title = t('alert.queue', {
      client: name(queue?.companyId ?? ''),
      queue: name(worst.queueId),
      kind: cause,
      count: queue?.waitingCount ?? 0,
    });
    const detail = () => {
      if (kind === 'ALERT_KIND_LONG_WAIT') return t('alert.longest', { time, count: queue?.readyAgentCount ?? 0 });
      if (kind === 'ALERT_KIND_INBOX_FAILING') return t('alert.inboxFailing', { time });
      if (kind === 'ALERT_KIND_NUMBER_CALL_LIMIT') return t('alert.numberCallLimitDetail');
      if (kind === 'ALERT_KIND_CERTIFICATIONS_ENDING')
        return worst.sinceMs === '0'
          ? t('certifications.noneLeft')
          : t('certifications.lastEnds', { day: date(worst.sinceMs) });
      if (kind === 'ALERT_KIND_QUEUE_STOPPED')
        return [queue?.switched?.authorName || queue?.switched?.author, queue?.switched?.reason].join(': ');
      const [level, target] = [
        percent(worst.levelBasisPoints / 10_000),
        shortPercent(worst.targetBasisPoints / 10_000),
      ];
      return t(worst.recent ? 'alert.recentLevel' : 'alert.level', { level, target });
    };
    return { title, detail: detail(), client: queue?.companyId };
  };
}
