import { expect, test, vi } from 'vitest';

import { countText } from '../../api/desk/caseCounts';
import { isWaiting, obstacleOf } from './requests';
import { lateness, presetTimes, timingOf } from './timing';
import { caseView, countOf } from './views';

vi.mock('../../api/client', () => ({}));

test('a count adds up the clients, by the ownership of its list', () => {
  const counts = [
    { companyId: 'cmp_a', list: 'CASE_LIST_OPEN', totalCount: 100, ownCount: 2, unownedCount: 5 },
    { companyId: 'cmp_b', list: 'CASE_LIST_OPEN', totalCount: 7, ownCount: 1, unownedCount: 0 },
    { companyId: 'cmp_b', list: 'CASE_LIST_SPAM', totalCount: 99, ownCount: 0, unownedCount: 99 },
  ];
  const text = (name, client) => countText(countOf(counts, caseView(name), client));
  expect(['mine', 'unknown', 'unowned', 'all-open', 'spam'].map((it) => text(it)).join()).toBe('3,3,5,99+,99');
  expect([text('all-open', 'cmp_a'), text('all-open', 'cmp_b'), text('spam', 'cmp_a')]).toEqual(['99+', '7', '0']);
});

test.each([
  ['OPEN', 0, 0, {}],
  ['OPEN', 100, 100, { dueAt: 100, overdue: true, snoozeEnded: true }],
  ['OPEN', 101, 101, { dueAt: 101, snoozedUntil: 101 }],
  ['WAITING', 50, 0, { dueAt: 50 }],
  ['SOLVED', 50, 200, {}],
])('at 100, a case that is %s, due at %i and snoozed until %i', (status, dueAt, until, expected) => {
  const of = { status: `CASE_STATUS_${status}`, dueAtMs: String(dueAt), snoozedUntilMs: String(until) };
  expect(timingOf(of, 100)).toEqual({ dueAt: 0, overdue: false, snoozedUntil: 0, snoozeEnded: false, ...expected });
});

test.each([
  [0, 1, 'minute'],
  [3_599_999, 59, 'minute'],
  [3_600_000, 1, 'hour'],
  [47 * 3_600_000, 1, 'day'],
])('%i ms late is %i %s', (ms, count, unit) => expect(lateness(ms)).toEqual({ count, unit }));

test.each([
  ['before the clocks change', '2026-03-28T12:00Z', '2026-03-29T07:00Z', '2026-03-30T07:00Z'],
  ['on a Sunday', '2026-01-04T12:00Z', '2026-01-05T08:00Z', '2026-01-05T08:00Z'],
  ['on a Monday that UTC has not begun', '2026-01-04T23:30Z', '2026-01-06T08:00Z', '2026-01-12T08:00Z'],
])('the mornings in Berlin %s', (_, now, tomorrow, monday) => {
  const expected = { tomorrow: Date.parse(tomorrow), monday: Date.parse(monday) };
  expect(presetTimes(Date.parse(now), 'Europe/Berlin')).toMatchObject(expected);
});

test.each([
  ['', 'SIGNED_OUT', [], 'signedOut'],
  ['ses_a', 'NOT_READY', [], 'notReady'],
  ['ses_a', 'WRAP_UP', [{}], 'busy'],
  ['ses_a', 'READY', [], 'none'],
])('with the session “%s” and %s, a request has its obstacle', (sessionId, activity, slots, obstacle) => {
  expect(obstacleOf({ sessionId, activity: `AGENT_ACTIVITY_${activity}`, slots })).toBe(obstacle);
});

test('an offer after the wait is an ordinary one', () => {
  expect([99_000, 101_000, 150_000].map((now) => isWaiting({ waitsUntil: 100_000 }, now))).toEqual([true, true, false]);
});
