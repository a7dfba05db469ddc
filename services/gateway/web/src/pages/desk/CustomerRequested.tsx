import { useId, type ReactNode } from 'react';

import { Problem } from '../../api/problem';
import { useText } from '../../i18n/text';
import type { Override } from '../../parts/Action';

const GATE_REFUSALS = new Set(['DO_NOT_CALL', 'NO_CONSENT', 'OUTSIDE_CALLING_HOURS', 'CALL_LIMIT_REACHED']);

function CustomerRequested(): ReactNode {
  const t = useText();
  const note = useId();
  return (
    <div>
      {/* It appears where the button was, so the second click of a double click must not tick it. */}
      <label className="choice" onClickCapture={(event) => event.detail > 1 && event.preventDefault()}>
        <input name="customerRequested" type="checkbox" aria-describedby={note} />
        {t('desk.customerRequested')}
      </label>
      <p id={note} className="small quiet">
        {t('desk.customerRequestedNote')}
      </p>
    </div>
  );
}

/** Lets the agent state that the customer asked for a call or a callback that the gate has refused. */
export const GATE_OVERRIDE: Override = {
  appliesTo: (error) => error instanceof Problem && GATE_REFUSALS.has(error.reason),
  scope: ['number', 'queue'],
  field: <CustomerRequested />,
};
