import type { ReactNode } from 'react';

/** A button that keeps the focus while it is disabled. A dialog that has lost the focus does not close on Escape. */
export function DialogButton({
  disabled,
  act,
  children,
}: {
  disabled: boolean;
  act: () => void;
  children: ReactNode;
}): ReactNode {
  return (
    <button className="phone-dialog-button" aria-disabled={disabled} onClick={disabled ? undefined : act}>
      {children}
    </button>
  );
}
