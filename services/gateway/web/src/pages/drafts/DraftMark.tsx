import './drafts.css';

import type { ReactNode } from 'react';

import { useText } from '../../i18n/text';

/** Stands beside every text and answer of a model. */
export function DraftMark(): ReactNode {
  return <span className="draft-mark">{useText()('drafts.mark')}</span>;
}
