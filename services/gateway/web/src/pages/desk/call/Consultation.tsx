import { useState, type ReactNode } from 'react';

import { useNames } from '../../../api/names';
import { phone } from '../../../format/names';
import { useText } from '../../../i18n/text';
import { Since } from '../../../parts/Since';
import { StateMark } from '../../staff/AgentState';
import { Command } from '../Command';
import { saveDraft, type Line } from './line';

/** Both parties of a consultation or conference, and the ways out of it. The consulted colleague has no controls. */
export function Consultation({ of, customer }: { of: Line; customer: string }): ReactNode {
  const t = useText();
  const name = useNames();
  const { call, control } = of;
  const consultation = call?.consultation;
  const phase = consultation?.phase.replace('CONSULTATION_PHASE_', '') ?? '';
  const party = consultation ? name(consultation.agentId || consultation.queueId) || phone(consultation.number) : '';
  // The party that was ringing last. If the consultation ends while this is set, the party has not answered.
  const [ringing, setRinging] = useState({ party: '', cancelled: false });
  const ringsNow = phase === 'RINGING' ? party : '';
  if (consultation ? ringsNow !== ringing.party : ringing.cancelled) setRinging({ party: ringsNow, cancelled: false });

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
        {ringing.party && t('transfer.unanswered', { name: ringing.party })}
      </p>
    );
  }
  const cancel = () => {
    setRinging({ ...ringing, cancelled: true });
    return control.send('resume');
  };
  const complete = () => saveDraft(of).then(() => control.send('handOver'));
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
          <b>{party}</b> {t('transfer.party', { state: states.party })}
        </p>
      </div>
      <span className="quiet" role="timer">
        <Since at={consultation.sinceMs} />
      </span>
      <Command
        title={t('transfer.swap')}
        shortcut="Alt+S"
        disabled={phase !== 'TALKING' && phase !== 'HELD'}
        act={() => control.send('swap')}
      />
      <Command title={t(phase === 'CONFERENCE' ? 'transfer.drop' : 'transfer.back')} shortcut="Alt+B" act={cancel} />
      <Command title={t('transfer.complete')} className="main" shortcut="Alt+T" act={complete} />
    </div>
  );
}
