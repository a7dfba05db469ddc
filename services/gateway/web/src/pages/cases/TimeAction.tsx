import { lazy, type ReactNode } from 'react';

import { useText } from '../../i18n/text';
import { Action } from '../../parts/Action';
import { Refusal } from '../../parts/Why';

const TimeFields = lazy(() => import('./TimeFields').then((it) => ({ default: it.TimeFields })));

interface Props {
  title: string;
  effect: string;
  /** The name of the choice that removes the time, if the case has one. */
  removal: string | false;
  /** Called with a Unix time, or with zero to remove it. */
  save: (atMs: string) => Promise<unknown>;
}

/** A dialog that sets a time in the future. */
export function TimeAction({ title, effect, removal, save }: Props): ReactNode {
  const t = useText();
  const act = async (fields: FormData) => {
    const at = String(fields.get('at'));
    if (at !== '0' && Number(at) <= Date.now()) throw new Refusal(t('case.pastTime'));
    return save(at);
  };
  return (
    <Action title={title} effect={effect} signed={false} act={(_, fields) => act(fields)}>
      <TimeFields removal={removal} />
    </Action>
  );
}
