import { lazy, Suspense, useState, type ComponentProps, type ReactNode } from 'react';

const Invitations = lazy(() => import('./Invitations'));

type Props = Omit<ComponentProps<typeof Invitations>, 'onClose'> & { title: string };

/** Opens the dialog of invitations. */
export function InviteButton({ title, ...dialog }: Props): ReactNode {
  const [open, setOpen] = useState(false);
  return (
    <>
      <button type="button" aria-haspopup="dialog" onClick={() => setOpen(true)}>
        {title}
      </button>
      <Suspense>{open && <Invitations {...dialog} onClose={() => setOpen(false)} />}</Suspense>
    </>
  );
}
