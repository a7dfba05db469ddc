import type { ReactNode } from 'react';

import { textsOf } from '../changes/edits';
import { readTexts, TextField } from './Fields';
import { encodedOrigin, readableOrigin } from './domain';

/** The sites that may embed a chat or a call button. */
export function OriginsField(): ReactNode {
  return (
    <TextField
      k="origins"
      wide
      placeholder="https://shop.example"
      show={(value) => textsOf(value).map(readableOrigin).join(', ')}
      read={(text) => readTexts(text).map(encodedOrigin)}
    />
  );
}
