import { useMutation, useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { decideRequest, requestsQuery, useRosterChange, type ShiftRequest, type Shortfall } from '../../api/rosters';
import { ServerText, useFormats, useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { Failed } from '../../parts/Why';
import { useHoursText, useRosterFormats, wordOf } from './figures';
import { useLeaveText } from './leave/leaveText';
import { useShortfallText } from './shortfallText';

const DETAIL_COUNT = 3;

/** The limits that leave exceeds. A planner may overrule these, but not the rules that a swap breaks. */
const exceeded = (it: ShiftRequest) => (it.kind === 'SHIFT_REQUEST_KIND_LEAVE' ? it.violations : []);

/** The open requests of a staff group, each with what it would do. */
export function Requests({ group }: { group: string }): ReactNode {
  const t = useText();
  const { weekday, list } = useFormats();
  const { span } = useRosterFormats();
  const text = useShortfallText();
  const { added } = useHoursText();
  const change = useRosterChange();
  const read = useQuery(requestsQuery(group));
  const decide = useMutation({
    mutationFn: ([it, approved]: [ShiftRequest, boolean]) =>
      change(decideRequest(it, { approved, limitsIgnored: approved && exceeded(it).length > 0 })),
    // Another approval may have used up the quota since the list was read.
    onError: () => void read.refetch(),
  });
  const shortfall = (it: Shortfall) =>
    it.skillNames.length > 0
      ? `${text.effect(it)} ${text.unstaffedPart(it)}`
      : t('roster.wouldLeave', { count: it.agentCount, day: weekday(it.fromMs), span: span(it) });
  // A broken rule must not hide a shortfall, nor either of them why there is no button to approve.
  const effect = (it: ShiftRequest, waiting: boolean) => {
    const rules = new Set(it.violations.map(({ rule }) => t('roster.rule', { rule: wordOf(rule, 'ROSTER_RULE') })));
    const sentences = [
      rules.size > 0 && t('roster.wouldBreak', { count: rules.size, rules: list([...rules]) }),
      it.shortfall && shortfall(it.shortfall),
      waiting && t('roster.waitsFor', { name: it.colleague?.name ?? it.agentName }),
    ];
    return `${added(it.overtimeMs)} ${sentences.filter(Boolean).join(' ') || t('roster.breaksNothing')}`.trim();
  };
  return (
    <section>
      <h2>{read.data ? t('roster.requestCount', { count: read.data.requests.length }) : t('roster.requests')}</h2>
      <Late of={read} />
      <ul className="lines">
        {read.data?.requests.map((it) => {
          const waiting = it.kind !== 'SHIFT_REQUEST_KIND_LEAVE' && it.status === 'REQUEST_STATUS_REQUESTED';
          const limits = exceeded(it);
          const approve = limits.length > 0 ? 'leave.approveAnyway' : 'roster.approve';
          return (
            <li key={it.requestId}>
              <RequestText of={it} />
              <p className={it.shortfall || it.violations.length > 0 ? 'missed small' : 'quiet small'}>
                {effect(it, waiting)}
              </p>
              {limits.slice(0, DETAIL_COUNT).map(({ fromMs, detail }) => (
                <p key={`${fromMs} ${detail}`} className="quiet small">
                  <ServerText of={detail} />
                </p>
              ))}
              {limits.length > DETAIL_COUNT && (
                <p className="quiet small">{t('roster.more', { count: limits.length - DETAIL_COUNT })}</p>
              )}
              <div className="acts">
                {(waiting ? [false] : [true, false]).map((approved) => (
                  <button
                    key={String(approved)}
                    type="button"
                    disabled={decide.isPending}
                    onClick={() => decide.mutate([it, approved])}
                  >
                    {t(approved ? approve : 'roster.decline')}
                  </button>
                ))}
              </div>
            </li>
          );
        })}
      </ul>
      <Failed of={decide} />
    </section>
  );
}

/** What a request asks for. */
export function RequestText({ of }: { of: ShiftRequest }): ReactNode {
  const t = useText();
  const { weekday } = useFormats();
  const { span } = useRosterFormats();
  const { colleague } = of;
  const shift = (it: { fromMs: string; toMs: string }) => `${weekday(it.fromMs)} ${span(it)}`;
  const leave = useLeaveText();
  const [kind, when] =
    of.kind === 'SHIFT_REQUEST_KIND_LEAVE'
      ? [leave.type(of), leave.period(of)]
      : [t('roster.kind', { kind: wordOf(of.kind, 'SHIFT_REQUEST_KIND') }), shift(of)];
  return (
    <p>
      <b>{kind}</b> {of.agentName}, {when}
      {colleague && (colleague.fromMs === '0' ? ` → ${colleague.name}` : ` ⇄ ${colleague.name}, ${shift(colleague)}`)}
    </p>
  );
}
