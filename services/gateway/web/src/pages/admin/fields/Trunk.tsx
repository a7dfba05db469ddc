import type { ReactNode } from 'react';

import { useSetup } from '../changes/context';
import { partsOf, textOf } from '../changes/edits';
import { partTitle } from '../changes/titles';
import { SelectField, type Option } from './Fields';

/** One of the operator's trunks. `none` is the text of the choice that names none. */
export function TrunkField({ none }: { none: string }): ReactNode {
  const trunks = partsOf(useSetup().items('operator')[0]?.value.trunks);
  return (
    <SelectField k="trunk" options={[['', none], ...trunks.map((it): Option => [textOf(it.id), partTitle(it)])]} />
  );
}
