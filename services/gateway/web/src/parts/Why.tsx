import type { ReactNode } from 'react';
import { useIntl } from 'react-intl';

import { notInstalled, Problem } from '../api/problem';
import type { MessageId } from '../i18n/languages';
import { ServerText, useText } from '../i18n/text';

/** The messages of reasons that have no `refusal.REASON`. With neither, the gateway's own sentence is translated. */
const KNOWN: Record<string, MessageId> = {
  UNAVAILABLE: 'problem.away',
  DEADLINE_EXCEEDED: 'problem.late',
  TOO_MANY_REQUESTS: 'problem.often',
  ROLE_FORBIDS: 'problem.role',
  SIGN_IN_REFUSED: 'problem.signIn',
  SIGN_IN_SLOWED_DOWN: 'problem.slowed',
  SIGN_IN_BUSY: 'problem.slowed',
  PASSWORD_TOO_SHORT: 'problem.short',
  LINK_VOID: 'problem.link',
  PERSON_EXISTS: 'problem.person',
  KEY_EXISTS: 'problem.key',
  LAST_ADMINISTRATOR: 'problem.last',
  LEGAL_HOLD: 'privacy.held',
  CONTACTS_OPEN: 'privacy.stillOpen',
  MALFORMED_ADDRESS: 'privacy.badAddress',
  UNKNOWN_WRAP_UP_CODE: 'problem.code',
  NOT_AVAILABLE: 'transfer.notAvailable',
  BUSY: 'transfer.busy',
  AGENT_BUSY: 'refusal.elsewhere',
  NOT_CERTIFIED: 'certifications.refused',
  QUEUE_CLOSED: 'transfer.queueClosed',
  HELD_BY_PHONE: 'control.heldByPhone',
  CANNOT_ANSWER: 'control.answerOnPhone',
  NEWER_MESSAGE: 'thread.stale',
  WINDOW_CLOSED: 'template.only',
  OPTED_OUT: 'thread.optedOut',
  CONTACT_GONE: 'thread.gone',
  NOT_THEIRS: 'thread.gone',
  WRAP_UP_CODE_REQUIRED: 'desk.codeFirst',
};

/** Why something failed, in words: never what a browser calls it. */
export function Why({ of }: { of: unknown }): ReactNode {
  const t = useText();
  const { messages } = useIntl();
  if (!of) return null;
  if (!(of instanceof Problem)) return of instanceof Refusal ? <ServerText of={of.message} /> : t('late.silent');
  const id = notInstalled(of) ? 'problem.absent' : KNOWN[of.reason];
  // `reporting does not answer now`: the service comes first.
  const [service = ''] = of.message.split(' ');
  const title = `service.${service}`;
  if (id) return t(id, { service: title in messages ? t(title as MessageId) : service });
  const own = `refusal.${of.reason}`;
  if (own in messages) return t(own as MessageId);
  return <ServerText of={of.message} />;
}

/** A reason that the portal itself gives, or a problem from the body of an answer. */
export class Refusal extends Error {}

/** Why a deed failed, below its button. Empty while there is nothing to say, so that screen readers hear it come. */
export function Failed({ of }: { of: { error: unknown } }): ReactNode {
  return (
    <p role="alert" className="missed">
      <Why of={of.error} />
    </p>
  );
}
