import { afterEach, expect, test, vi } from 'vitest';

import { Problem } from '../../../api/problem';
import { inviteEach } from './inviteEach';

afterEach(() => vi.useRealTimers());

test.each([
  ['the rate limit only delays', new Problem(429, 'TOO_MANY_REQUESTS', ''), ['a', 'b']],
  ['a refused recipient does not stop the others', new Problem(400, 'MAIL_REFUSED', ''), ['a failed', 'b']],
  ['nor does a deferred one', new Problem(503, 'MAIL_FAILED', ''), ['a failed', 'b']],
  ['an absent service stops all', new Problem(503, 'UNAVAILABLE', ''), ['a failed', 'rejected']],
  ['a stop lets the request under way finish', 'stop', ['a']],
])('%s', async (_, first, expected) => {
  vi.useFakeTimers();
  const [outcomes, stop] = [[], new AbortController()];
  const invite = vi.fn().mockImplementationOnce(() => (first === 'stop' ? stop.abort() : Promise.reject(first)));
  const report = (login, error) => outcomes.push(error ? `${login} failed` : login);
  const done = inviteEach(['a', 'b'], invite, report, stop.signal).catch(() => outcomes.push('rejected'));
  await Promise.all([vi.runAllTimersAsync(), done]);
  expect(outcomes).toEqual(expected);
});

test('an absent mail server stops all at the third failure in a row', async () => {
  const tried = [];
  const failure = new Problem(503, 'MAIL_FAILED', '');
  const invite = (login) => (login === 'c' ? Promise.resolve() : Promise.reject(failure));
  const run = inviteEach([...'abcdefg'], invite, (login) => tried.push(login), new AbortController().signal);
  await expect(run).rejects.toBe(failure);
  expect(tried.join('')).toBe('abcdef');
});
