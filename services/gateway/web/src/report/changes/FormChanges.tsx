import type { ReactNode } from 'react';

import { Changes } from './Changes';
import { formsShape } from './forms';
import type { Fields } from './json';
import { useWording } from './shape';

interface Props {
  before: Fields[];
  after: Fields[];
  /** The name of a queue. */
  name: (id: string) => string;
}

/** The differences between two lists of evaluation forms. */
export function FormChanges({ before, after, name }: Props): ReactNode {
  const words = useWording(name);
  const sides = { before: { evaluation_forms: before }, after: { evaluation_forms: after } };
  return <Changes words={words} shape={formsShape(words)} {...sides} />;
}
