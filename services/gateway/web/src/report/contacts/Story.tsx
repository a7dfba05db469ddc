import { useState, type ReactNode } from 'react';
import { useIntl } from 'react-intl';

import { useNames } from '../../api/names';
import type { Contact, Fact } from '../../api/queries';
import type { MessageId } from '../../i18n/languages';
import { ServerText, useFormats, useLanguageName, useText } from '../../i18n/text';
import { factText } from './factText';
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
  const languageName = useLanguageName();
  const [whole, setWhole] = useState(false);
  const names = (of: Fact) => ({ agent: name(of.agentId), other: name(of.otherAgentId), queue: name(of.queueId) });
  return (
    <>
      <ol className="facts">
        {whole
          ? facts.map((fact) => (
              <li key={fact.eventId}>
                <span className="quiet">{clock(fact.occurredAtMs)}</span>
                <FactDetails of={fact} parties={Object.values(names(fact))} />
              </li>
            ))
          : story(facts, contact, counted).map(({ fact, id, failure, language, charge }) => (
              <li key={fact.eventId}>
                <span className="quiet">{clock(fact.occurredAtMs)}</span>
                <span>
                  {t(id, { ...names(fact), language: language ? languageName(language) : '' })}
                  {failure && (
                    <>
                      : <ServerText of={failure} />
                    </>
                  )}
                </span>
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

/** The kind of a fact with its agents and queue. Its line is translated only when it is opened: a contact may have thousands. */
function FactDetails({ of, parties }: { of: Fact; parties: string[] }): ReactNode {
  const t = useText();
  const { messages } = useIntl();
  const { clock } = useFormats();
  const [open, setOpen] = useState(false);
  // During an upgrade, reporting may know more kinds than the portal.
  const id = `fact.${of.name}` in messages ? (`fact.${of.name}` as MessageId) : 'story.otherFact';
  return (
    <details onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{[t(id), ...parties].filter(Boolean).join(' · ')}</summary>
      {open && (
        <p className="small quiet">
          <ServerText of={factText(of, clock)} /> · <code>{of.name}</code>
        </p>
      )}
    </details>
  );
}
