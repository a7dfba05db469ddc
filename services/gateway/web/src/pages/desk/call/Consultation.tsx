import { useState, type ReactNode } from 'react';

import { useNames } from '../../../api/names';
import { phone } from '../../../format/names';
import { useLanguageName, useText } from '../../../i18n/text';
import { Since } from '../../../parts/Since';
import { StateMark } from '../../staff/AgentState';
import { Command } from '../Command';
import { saveDraft, type Line } from './line';

/** Both parties of a consultation or conference, and the ways out of it. The consulted colleague has no controls. */
export function Consultation({ of, customer }: { of: Line; customer: string }): ReactNode {
  const t = useText();
  const name = useNames();
  const languageName = useLanguageName();
  const { call, control } = of;
  const consultation = call?.consultation;
  const phase = consultation?.phase.replace('CONSULTATION_PHASE_', '') ?? '';
  const lineId = consultation?.interpreterLineId;
  const party = lineId
    ? [
        t('interpreter.party', { language: languageName(consultation.interpreterLanguage) }),
        ...(call?.interpreterLines ?? []).filter((it) => it.lineId === lineId).map((it) => it.name),
      ].join(' · ')
    : consultation && (name(consultation.agentId || consultation.queueId) || phone(consultation.number));
  // What to say of the party that was ringing last. If the consultation ends while this is set, the party has not answered.
  const [ringing, setRinging] = useState({ notice: '', cancelled: false });
  const notice =
    phase === 'RINGING' ? t(lineId ? 'interpreter.unanswered' : 'transfer.unanswered', { name: party ?? '' }) : '';
  if (consultation ? notice !== ringing.notice : ringing.cancelled) setRinging({ notice, cancelled: false });

  if (call?.role === 'CALL_ROLE_CONSULTED') {
    return (
      <p className="consultation" role="status">
        {t('transfer.assisting', { phase, name: name(call.otherAgentId) })}
      </p>
    );
  }
  if (!consultation) {
    return (
      <p className="missed" role="alert">
        {ringing.notice}
      </p>
    );
  }
  const cancel = () => {
    setRinging({ ...ringing, cancelled: true });
    return control.send('resume');
  };
  const complete = () => saveDraft(of).then(() => control.send('handOver'));
  const twoWay = phase === 'TALKING' || phase === 'HELD';
  const back = phase === 'CONFERENCE' ? 'transfer.drop' : 'transfer.back';
  const states = {
    customer: phase === 'RINGING' || phase === 'TALKING' ? 'hold' : 'talking',
    party: phase === 'RINGING' ? 'ringing' : phase === 'HELD' ? 'hold' : 'talking',
  } as const;
  return (
    <div
      className="acts consultation"
      role="group"
      aria-label={t(phase === 'CONFERENCE' ? 'transfer.conference' : 'transfer.consultation')}
    >
      <div role="status">
        <p>
          <StateMark of={states.customer} />
          <b>{customer}</b> {t('transfer.party', { state: states.customer })}
        </p>
        <p>
          <StateMark of={states.party} />
          <b>{party}</b>{' '}
          {consultation.sendingDigits ? `· ${t('interpreter.sending')}` : t('transfer.party', { state: states.party })}
        </p>
      </div>
      <span className="quiet" role="timer">
        <Since at={consultation.sinceMs} />
      </span>
      <Command title={t('transfer.swap')} shortcut="Alt+S" disabled={!twoWay} act={() => control.send('swap')} />
      <Command title={t(lineId ? 'interpreter.hangUp' : back)} shortcut="Alt+B" act={cancel} />
      {/* The caller cannot be left with an interpreter. */}
      {lineId ? (
        <Command
          title={t('interpreter.join')}
          className="main"
          shortcut="Alt+C"
          disabled={!twoWay}
          act={() => control.send('join')}
        />
      ) : (
        <Command title={t('transfer.complete')} className="main" shortcut="Alt+T" act={complete} />
      )}
    </div>
  );
}
