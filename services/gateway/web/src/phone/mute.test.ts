import { expect, test } from 'vitest';

import type { Call } from './link';
import { MuteKeeper } from './mute';

const node = (state: Call['state'] | null, muted = false) => ({
  call: state && { id: 1, state, name: '', number: '' },
  muted,
});

/** What the keeper says to each state of the node, which comes `at` ms after a muted call lost its connection. */
function missing(states: ReturnType<typeof node>[], at = 4000): boolean[] {
  const keeper = new MuteKeeper();
  keeper.keep(0);
  return states.map((state) => keeper.missing(state, at));
}

test('the call that another node continues is muted until that node confirms it', () => {
  const states = [node(null), node('talking'), node('talking'), node('talking', true), node('talking')];
  expect(missing(states)).toEqual([false, true, true, false, false]);
});

test('another call begins unmuted', () => {
  expect(missing([node(null), node('ringing'), node('talking')])).toEqual([false, false, false]);
  expect(missing([node('talking')], 30_000)).toEqual([false]);
});
