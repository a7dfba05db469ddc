import { useMutation } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { Failed } from '../../parts/Why';

interface Props {
  title: string;
  act: () => Promise<unknown>;
  className?: string;
  disabled?: boolean;
  /** As `Alt+T`. */
  shortcut?: string;
}

/** A button that sends one command and shows its failure. It is not repeated: a late transfer would surprise the agent. */
export function Command({ title, act, className = '', disabled = false, shortcut }: Props): ReactNode {
  const sending = useMutation({ mutationFn: act });
  return (
    <>
      <button
        type="button"
        className={className}
        disabled={disabled}
        // A disabled button would lose the focus.
        aria-disabled={sending.isPending}
        {...shortcutProps(shortcut)}
        onClick={() => sending.isPending || sending.mutate()}
      >
        {title}
        <Hint of={shortcut} />
      </button>
      <Failed of={sending} />
    </>
  );
}

export const shortcutProps = (shortcut: string | undefined) => ({
  'data-key': shortcut,
  'aria-keyshortcuts': shortcut,
});

export function Hint({ of }: { of: string | undefined }): ReactNode {
  return of && <kbd aria-hidden="true">{of.replace('+', ' ')}</kbd>;
}
