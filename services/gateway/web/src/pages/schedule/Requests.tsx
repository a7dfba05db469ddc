import { useMutation, useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { decideRequest, requestsQuery, useRosterChange, type ShiftRequest, type Shortfall } from '../../api/rosters';
import { useFormats, useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { Failed } from '../../parts/Why';
import { useHoursText, useRosterFormats, wordOf } from './figures';
import { useShortfallText } from './shortfallText';

/** The open requests of a staff group, each with what it would do. */
export function Requests({ group }: { group: string }): ReactNode {
  const t = useText();
  const { weekday } = useFormats();
  const { span } = useRosterFormats();
  const text = useShortfallText();
  const { added } = useHoursText();
  const change = useRosterChange();
  const read = useQuery(requestsQuery(group));
  const decide = useMutation({
    mutationFn: ([it, approved]: [ShiftRequest, boolean]) => change(decideRequest(it.agentId, it.requestId, approved)),
  });
  const shortfall = (it: Shortfall) =>
    it.skillNames.length > 0
      ? `${text.effect(it)} ${text.unstaffedPart(it)}`
      : t('roster.wouldLeave', { count: it.agentCount, day: weekday(it.fromMs), span: span(it) });
  // A broken rule must not hide a shortfall, nor either of them why there is no button to approve.
  const effect = (it: ShiftRequest, waiting: boolean) => {
    const [broken] = it.violations;
    const sentences = [
      broken && t('roster.wouldBreak', { rule: t('roster.rule', { rule: wordOf(broken.rule, 'ROSTER_RULE') }) }),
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
          return (
            <li key={it.requestId}>
              <RequestText of={it} />
              <p className={it.shortfall || it.violations.length > 0 ? 'missed small' : 'quiet small'}>
                {effect(it, waiting)}
              </p>
              <div className="acts">
                {(waiting ? [false] : [true, false]).map((approved) => (
                  <button
                    key={String(approved)}
                    type="button"
                    disabled={decide.isPending}
                    onClick={() => decide.mutate([it, approved])}
                  >
                    {t(approved ? 'roster.approve' : 'roster.decline')}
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
  const days = [...new Set([weekday(of.fromMs), weekday(Number(of.toMs) - 1)])].join(' – ');
  return (
    <p>
      <b>{t('roster.kind', { kind: wordOf(of.kind, 'SHIFT_REQUEST_KIND') })}</b> {of.agentName},{' '}
      {of.kind === 'SHIFT_REQUEST_KIND_LEAVE' ? days : shift(of)}
      {colleague && (colleague.fromMs === '0' ? ` → ${colleague.name}` : ` ⇄ ${colleague.name}, ${shift(colleague)}`)}
    </p>
  );
}
