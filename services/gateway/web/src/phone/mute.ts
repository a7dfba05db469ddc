/** Carries a mute over the loss of the home node. The next node calls the browser again, and knows nothing of the mute. */

import type { NodeState } from './link';

/** The takeover, and the 20 s for which the caller then waits for the browser. */
const CALLED_AGAIN_WITHIN_MS = 30_000;

export class MuteKeeper {
  private until = 0;

  /** The connection was lost in a muted call. */
  keep(now: number): void {
    this.until = now + CALLED_AGAIN_WITHIN_MS;
  }

  forget(): void {
    this.until = 0;
  }

  /** Whether the node has to be told that its call is muted. */
  missing({ call, muted }: Pick<NodeState, 'call' | 'muted'>, now: number): boolean {
    // A call that goes on is answered automatically, so one that rings is another.
    if (muted || call?.state === 'ringing') this.forget();
    return call !== null && now < this.until;
  }
}
