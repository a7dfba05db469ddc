import { useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';

import { useNames } from '../../api/names';
import { adherenceQuery, excuse, useRosterChange, type AdherenceException, type ExcuseReason } from '../../api/rosters';
import { useFormats, useText } from '../../i18n/text';
import { Action } from '../../parts/Action';
import { Figures } from '../../parts/Figures';
import { Late } from '../../parts/Late';
import { LiveAge } from '../../parts/LiveAge';
import { ExceptionParts } from './adherence/ExceptionParts';
import { lastPart, useExceptionText } from './adherence/exceptionText';
import { adherenceOf, ongoing, useRosterFormats, wordOf } from './figures';

const SHOWN_COUNT = 5;
const REASONS: ExcuseReason[] = ['EXCUSE_REASON_TECHNICAL', 'EXCUSE_REASON_OTHER_WORK', 'EXCUSE_REASON_PERSONAL'];
/** How much longer an exception that still lasts can be excused, in minutes. */
const EXTENSIONS = [15, 30, 60, 120];

/** Today's adherence, and the agents who are off plan now, longest first. */
export function AdherenceNow({ group }: { group: string }): ReactNode {
  const t = useText();
  const name = useNames();
  const { time, shortPercent } = useFormats();
  const { share } = useRosterFormats();
  const text = useExceptionText();
  const read = useQuery(adherenceQuery({ staffGroupId: group }));
  const agents = read.data?.agents ?? [];
  const out = agents
    .flatMap((it) =>
      [ongoing(it)]
        .filter((exception) => exception !== undefined)
        .map((exception) => ({ agent: it.agentId, exception })),
    )
    .toSorted((one, other) => Number(one.exception.fromMs) - Number(other.exception.fromMs));
  const onQueue = (side: 'planned' | 'actual') => agents.filter((it) => it[side] === 'ADHERENCE_STATE_ON_QUEUE').length;
  return (
    <section>
      <div className="heading">
        <h2>{t('roster.adherenceNow')}</h2>
        <LiveAge at={read.dataUpdatedAt} />
      </div>
      <Late of={read} />
      {read.data && (
        <Figures
          of={[
            {
              word: t('roster.todayTarget', { target: shortPercent(read.data.targetBasisPoints / 10_000) }),
              figure: share(adherenceOf(agents)),
            },
            { word: t('roster.onQueue'), figure: onQueue('actual') },
            { word: t('roster.plannedOnQueue'), figure: onQueue('planned') },
          ]}
        />
      )}
      <ul className="lines">
        {out.slice(0, SHOWN_COUNT).map(({ agent, exception }) => (
          <li key={agent}>
            <div className="spread">
              <b className="outcome lost">{name(agent)}</b>
              <span className="missed">
                {t('roster.minutes', {
                  count: Math.floor((Number(exception.toMs) - Number(exception.fromMs)) / 60_000),
                })}
              </span>
            </div>
            <p className="quiet small">
              {t('roster.offPlan', { state: text.state(lastPart(exception)), since: time(lastPart(exception).fromMs) })}
            </p>
            {exception.parts.length > 1 && (
              <details className="small">
                <summary>{text.title(exception)}</summary>
                <ExceptionParts of={exception} />
              </details>
            )}
            <Excuse agent={agent} of={[exception]} />
          </li>
        ))}
      </ul>
      {out.length > SHOWN_COUNT && (
        <p className="quiet small">{t('roster.more', { count: out.length - SHOWN_COUNT })}</p>
      )}
    </section>
  );
}

/** Excuses one of an agent's exceptions. */
export function Excuse({ agent, of }: { agent: string; of: AdherenceException[] }): ReactNode {
  const t = useText();
  const name = useNames();
  const change = useRosterChange();
  const act = ({ author }: { author: string }, fields: FormData) => {
    const it = of.find(({ fromMs }) => fromMs === fields.get('exception'));
    const toMs = String(Number(it?.toMs ?? 0) + (it?.ongoing ? Number(fields.get('longer')) * 60_000 : 0));
    return change(
      excuse({
        agentIds: [agent],
        fromMs: it?.fromMs ?? '0',
        toMs,
        reason: fields.get('code') as ExcuseReason,
        author,
      }),
    );
  };
  return (
    <Action title={t('roster.excuse')} about={name(agent)} effect={t('roster.excuseEffect')} reasoned={false} act={act}>
      <ExceptionChoice of={of} />
      {of.some((it) => it.ongoing) && (
        <label>
          {t('roster.longer')}
          <select name="longer">
            {EXTENSIONS.map((count) => (
              <option key={count} value={count}>
                {t('roster.minutes', { count })}
              </option>
            ))}
          </select>
        </label>
      )}
      <label>
        {t('action.reason')}
        <select name="code">
          {REASONS.map((it) => (
            <option key={it} value={it}>
              {t('roster.excuseReason', { reason: wordOf(it, 'EXCUSE_REASON') })}
            </option>
          ))}
        </select>
      </label>
    </Action>
  );
}

/** The exceptions, the latest first, and the parts of the chosen one. */
function ExceptionChoice({ of }: { of: AdherenceException[] }): ReactNode {
  const t = useText();
  const { title } = useExceptionText();
  const [fromMs, setFromMs] = useState(of.at(-1)?.fromMs);
  const chosen = of.find((it) => it.fromMs === fromMs) ?? of.at(-1);
  return (
    <>
      <label>
        {t('roster.exception')}
        <select name="exception" value={chosen?.fromMs} onChange={({ target }) => setFromMs(target.value)}>
          {of.toReversed().map((it) => (
            <option key={it.fromMs} value={it.fromMs}>
              {title(it)}
            </option>
          ))}
        </select>
      </label>
      {chosen && <ExceptionParts of={chosen} />}
    </>
  );
}
