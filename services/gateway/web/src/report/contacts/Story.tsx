import { useState, type ReactNode } from 'react';

import { useNames } from '../../api/names';
import type { Contact, Fact } from '../../api/queries';
import { ServerText, useFormats, useText } from '../../i18n/text';
import type { Span } from './seconds';
import { story } from './story';

interface Props {
  company: string;
  contact: Contact;
  facts: Fact[];
  /** The seconds that a price counts. */
  counted: Span[];
}

/** What happened, in sentences; every fact on demand. */
export function Story({ company, contact, facts, counted }: Props): ReactNode {
  const t = useText();
  const { clock } = useFormats();
  const name = useNames(company);
  const [whole, setWhole] = useState(false);
  const names = (of: Fact) => ({ agent: name(of.agentId), other: name(of.otherAgentId), queue: name(of.queueId) });
  return (
    <>
      <ol className="facts">
        {whole
          ? facts.map((fact) => (
              <li key={fact.eventId}>
                <span className="quiet">{clock(fact.occurredAtMs)}</span>
                <ServerText of={fact.text} />
                <span className="small quiet">{fact.name}</span>
              </li>
            ))
          : story(facts, contact, counted).map(({ fact, id, charge }) => (
              <li key={fact.eventId}>
                <span className="quiet">{clock(fact.occurredAtMs)}</span>
                <span>{t(id, names(fact))}</span>
                <span className="money">{charge && t(charge)}</span>
              </li>
            ))}
      </ol>
      {facts.length > 0 && (
        <button type="button" aria-pressed={whole} onClick={() => setWhole(!whole)}>
          {whole ? t('story.short') : t('story.whole', { count: facts.length })}
        </button>
      )}
    </>
  );
}
