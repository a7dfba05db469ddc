import { lazy, Suspense, type ReactNode } from 'react';

import type { AtDesk, Slot } from '../../../api/desk/desk';
import { useNames } from '../../../api/names';
import { phone } from '../../../format/names';
import { useText } from '../../../i18n/text';
import { slotState } from '../../staff/activity';
import type { Values } from '../script/placeholders';
import { ScriptText } from '../script/ScriptText';

const ScriptPages = lazy(() => import('../script/ScriptPages').then((it) => ({ default: it.ScriptPages })));

interface Props {
  agentId: string;
  slot: Slot;
  of: AtDesk;
  /** The lead of the call, if it has one. */
  lead?: { name: string; cells: { column: string; text: string }[] } | undefined;
  folded?: boolean;
}

/** What to say and ask, as the client wants it. The first and those with forms are open, unless they are `folded` to leave room. */
export function Scripts({ agentId, slot, of, lead, folded }: Props): ReactNode {
  const t = useText();
  const values = usePlaceholders(agentId, of, lead);
  return (
    <section className="scripts" aria-label={t('desk.script')}>
      {of.scripts.map((script, index) => (
        <details
          key={`${slot.contactId} ${script.scriptId}`}
          open={(index === 0 || script.pages.length > 0) && !folded}
        >
          <summary>{script.title}</summary>
          <ScriptText of={script.text} values={values} />
          {script.pages.length > 0 && (
            <Suspense>
              <ScriptPages
                {...{ agentId, script, values }}
                contactId={slot.contactId}
                saved={of.contact?.scriptAnswers.find((it) => it.scriptId === script.scriptId)}
                disabled={slotState(slot) === 'ringing'}
              />
            </Suspense>
          )}
        </details>
      ))}
    </section>
  );
}

function usePlaceholders(
  agentId: string,
  { contact, companyName, agentPublicName }: AtDesk,
  lead: Props['lead'],
): Values {
  const name = useNames();
  return new Map([
    ['agent', agentPublicName || name(agentId)],
    ['company', companyName],
    ['caller', phone(contact?.caller ?? '')],
    ['lead.name', lead?.name ?? ''],
    ...(lead?.cells ?? []).map((it): [string, string] => [`lead.${it.column.trim().toLowerCase()}`, it.text]),
  ]);
}
