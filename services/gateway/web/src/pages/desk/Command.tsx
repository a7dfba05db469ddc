import { useMutation } from '@tanstack/react-query';
import type { ComponentProps, MouseEvent, ReactNode } from 'react';

import { Failed } from '../../parts/Why';
import { Icon, type IconName } from './Icon';

interface Look {
  title: string;
  icon?: IconName;
  className?: string;
  disabled?: boolean;
  /** The state of a toggle. */
  pressed?: boolean;
  /** As `Alt+T`. */
  shortcut?: string;
}

/** A button with an icon and its shortcut. */
export function Control(props: Look & Pick<ComponentProps<'button'>, 'onClick' | 'ref' | 'aria-disabled'>): ReactNode {
  const { title, icon, pressed, shortcut, ...rest } = props;
  return (
    <button type="button" aria-pressed={pressed} {...shortcutProps(shortcut)} {...rest}>
      {icon && <Icon of={icon} />}
      {title}
      {shortcut && <kbd aria-hidden="true">{shortcut.replace('+', ' ')}</kbd>}
    </button>
  );
}

/** A control that sends one command and shows its failure. It is not repeated: a late transfer would surprise the agent. */
export function Command({ act, ...look }: Look & { act: (event: MouseEvent) => unknown }): ReactNode {
  const sending = useMutation({ mutationFn: async (event: MouseEvent) => act(event) });
  return (
    <>
      {/* A disabled button would lose the focus. */}
      <Control {...look} aria-disabled={sending.isPending} onClick={(it) => sending.isPending || sending.mutate(it)} />
      <Failed of={sending} />
    </>
  );
}

export const shortcutProps = (shortcut: string | undefined) => ({
  'data-key': shortcut,
  'aria-keyshortcuts': shortcut,
});
