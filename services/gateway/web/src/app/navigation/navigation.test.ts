import { expect, test, vi } from 'vitest';

import { router } from '../router';
import { groupsOf } from './groups';
import { commandOf } from './keys';
import { addressOf, placeOf, placesOf, withClient } from './places';
import { SECTION_NAMES } from '../../pages/admin/lists/Section';

vi.mock('../../session/key', () => ({ session: { listen: () => {} } }));
vi.mock('../../api/client', () => ({}));

const staff = (role, permissions, more = {}) =>
  groupsOf({ scope: 'operator', companies: [], role, permissions, ...more });
const EVERYTHING = { includes: () => true };
const ADMINISTRATOR = staff('administrator', EVERYTHING, { agentId: 'agt_a' });
const routesOf = (groups) => placesOf(groups).map((it) => it.page.to);

/** Redirects, and the page before the sign-in. */
const OUTSIDE = new Set(['', '/welcome', '/admin/configuration', '/admin/keys', '/admin/audit']);
const ROUTES = Object.keys(router.routesByPath)
  .flatMap((it) => (it === '/setup/$section' ? SECTION_NAMES.map((name) => `/setup/${name}`) : it.replace(/\/$/, '')))
  .filter((it) => !OUTSIDE.has(it));

test('the navigation knows every route, and names no other', () => {
  const known = placesOf([...ADMINISTRATOR, ...staff('agent', [])]).flatMap(({ page }) =>
    [page.to].concat(page.details ?? []),
  );
  expect(new Set(known)).toEqual(new Set(ROUTES));
});

test('a page has one entry, and ten keys reach all groups', () => {
  expect(routesOf(ADMINISTRATOR)).toEqual([...new Set(routesOf(ADMINISTRATOR))]);
  expect(ADMINISTRATOR).toHaveLength(10);
});

test('permissions decide the pages, and an empty group is left out', () => {
  expect(staff('supervisor', [])).toEqual([]);
  expect(routesOf(staff('evaluator', ['reports.read']))).toEqual(['/$company', '/$company/reports']);
  expect(routesOf(staff('supervisor', EVERYTHING, { limited: true }))).not.toContain('/schedule/what-if');
  expect(routesOf(staff('supervisor', EVERYTHING, { limited: true }))).not.toContain('/schedule/hiring');
  expect(routesOf(staff('administrator', EVERYTHING))).not.toContain('/my-day');
});

test('a page’s own entry goes before one that lists it as a detail', () => {
  expect(placeOf(ADMINISTRATOR, '/my-day').page.name).toBe('nav.myDay');
});

test('the client is in the path or in the query, never in both', () => {
  expect(addressOf('/$company/calls', 'cmp_a', { client: 'cmp_b' })).toEqual({ to: '/cmp_a/calls', search: {} });
  expect(addressOf('/$company/calls', undefined).to).toBe('/all/calls');
  expect(addressOf('/floor', 'cmp_a').search).toEqual({ client: 'cmp_a' });
});

test.each([
  ['/$company/reports', { from: '2026-01-01', queue: 'que_a' }, '/cmp_b/reports', { from: '2026-01-01' }],
  ['/$company/invoices/$month', { line: '1' }, '/cmp_b/invoices', {}],
  ['/$company/campaigns/$campaign/lists', { list: 'a' }, '/campaigns', { client: 'cmp_b' }],
  ['/desk', { agent: 'agt_a' }, '/desk', { agent: 'agt_a', client: 'cmp_b' }],
  ['/setup/import', {}, '/setup/import', { client: 'cmp_b' }],
])('another client on %s', (route, query, to, search) => {
  expect(withClient(placeOf(ADMINISTRATOR, route).page, route, query, 'cmp_b')).toEqual({ to, search });
});

test.each([
  ['п', 'KeyG', false, false, 'prefix'],
  ['.', 'Slash', false, false, 'search'],
  ['/', 'Backslash', true, false, 'search'],
  ['?', 'Slash', true, false, undefined],
  ['\\', 'Backslash', false, false, 'fold'],
  ['1', 'Digit1', false, false, undefined],
  ['1', 'Digit1', false, true, 0],
  ['0', 'Digit0', false, true, 9],
])('the key %s at %s, shift %s, after g %s', (key, code, shiftKey, prefixed, command) => {
  expect(commandOf({ key, code, shiftKey }, prefixed)).toBe(command);
});
