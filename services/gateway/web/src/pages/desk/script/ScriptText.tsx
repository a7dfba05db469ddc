import type { ReactNode } from 'react';

import { blocksOf } from '../../../report/contacts/script';
import { drawScript } from '../../../report/scriptText';
import { fill, type Values } from './placeholders';

/** The text of a script. Placeholders are filled after its structure is read, so that a value stays text. */
export function ScriptText({ of, values }: { of: string; values: Values }): ReactNode {
  return drawScript(blocksOf(of), (text) => fill(text, values));
}
