import type { ReactNode } from 'react';

import { desk } from '../../api/desk';
import type { Agent } from '../../api/operator';
import { useFormats, useText } from '../../i18n/text';
import { Action } from '../../parts/Action';
import { CallCustomer } from './CallCustomer';
import { Do } from './Do';

const MINUTE_MS = 60_000;
const PLACE = 'trunkline-breaks';
const KEPT_MAX = 8;

/** The kinds of break that were taken at this desk, the latest first. */
const breaks = (): string[] => (localStorage.getItem(PLACE) ?? '').split('\n').filter(Boolean);

function remember(reason: string): void {
  const all = [reason, ...breaks().filter((it) => it !== reason)];
  localStorage.setItem(PLACE, all.slice(0, KEPT_MAX).join('\n'));
}

/** Signing in and out, ready, and breaks. With a caller, each takes effect after the call. */
export function Presence({ agent }: { agent: Agent }): ReactNode {
  const t = useText();
  const { clock } = useFormats();
  const id = agent.agentId;
  if (!agent.sessionId) {
    return (
      <div className="acts">
        <Do title={t('desk.signIn')} act={() => desk.signIn(id)} main />
      </div>
    );
  }
  const away = agent.activity === 'AGENT_ACTIVITY_NOT_READY';
  const { next } = agent;
  return (
    <>
      <div className="acts">
        {(away || next || agent.lost) && <Do title={t('desk.ready')} act={() => desk.ready(id)} main={away} />}
        {!away && <Break agentId={id} />}
        <CallCustomer agentId={id} />
        <Do title={t('desk.signOut')} act={() => desk.signOut(id)} />
      </div>
      {next && (
        <p className="quiet">
          {next.presence === 'PRESENCE_WANTED_SIGNED_OUT'
            ? t('desk.thenOut')
            : t('desk.thenBreak', { reason: next.reason })}
        </p>
      )}
      {Number(agent.untilMs) > 0 && <p className="quiet">{t('desk.until', { time: clock(agent.untilMs) })}</p>}
    </>
  );
}

function Break({ agentId }: { agentId: string }): ReactNode {
  const t = useText();
  const take = (fields: FormData) => {
    const reason = String(fields.get('reason')).trim();
    remember(reason);
    return desk.pause(agentId, reason, String(Number(fields.get('minutes')) * MINUTE_MS));
  };
  return (
    <Action title={t('desk.break')} act={(_, fields) => take(fields)} signed={false}>
      <label>
        {t('force.why')}
        <input name="reason" required maxLength={64} autoComplete="off" list="breaks" />
      </label>
      <datalist id="breaks">
        {breaks().map((it) => (
          <option key={it} value={it} />
        ))}
      </datalist>
      <label>
        {t('force.minutes')}
        <input name="minutes" type="number" min={0} max={1440} defaultValue={0} />
      </label>
    </Action>
  );
}
