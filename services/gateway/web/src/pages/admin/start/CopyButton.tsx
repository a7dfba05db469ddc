import { useMutation } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { useText } from '../../../i18n/text';

/** Copies a text. A page without HTTPS has no clipboard, and shows the text instead. */
export function CopyButton({ text, label }: { text: string; label: string }): ReactNode {
  const t = useText();
  const copying = useMutation({ mutationFn: async (it: string) => navigator.clipboard.writeText(it) });
  return (
    <>
      <button type="button" onClick={() => copying.mutate(text)}>
        {copying.isSuccess && copying.variables === text ? t('once.copied') : label}
      </button>
      {copying.isError && (
        <label className="entry small">
          {t('embed.copyByHand')}
          <input readOnly value={text} onFocus={({ target }) => target.select()} />
        </label>
      )}
    </>
  );
}
