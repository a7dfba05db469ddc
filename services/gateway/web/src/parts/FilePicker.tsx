import './filePicker.css';

import type { ReactNode } from 'react';

interface Props {
  accept: string;
  pick: (file: File) => void;
  className: string;
  label?: string;
  children: ReactNode;
}

/** A label that opens the file dialog, and takes a dropped file. */
export function FilePicker({ accept, pick, className, label, children }: Props): ReactNode {
  return (
    <label className={`picker ${className}`}>
      {children}
      <input
        type="file"
        accept={accept}
        aria-label={label}
        onChange={({ target }) => {
          const file = target.files?.[0];
          if (file) pick(file);
          // So that the same file can be chosen again.
          target.value = '';
        }}
      />
    </label>
  );
}
