// Each limited role opens every page of its navigation, and the pages that those link to. The gateway refuses none of their requests.
import type { Page } from '@playwright/test';

import { expect, test } from '../support/fixtures';
import { railOf } from '../support/navigation';
import { CHATS, CLIENT_KEY, HELIO, HOSTILE, REFUNDS, SUPPORT, TASKS } from '../support/scene';
import { until } from '../support/until';

const INBOX = `    inboxes: [{ id: inb_app, name: App, queue: ${CHATS.id}, api: { files: true } }]\n`;

/** The scene with a campaign and a staff group for each of two clients, a group of both, and limited staff. */
const withLimits = (document: string) =>
  document
    .replace(
      'operator:\n',
      `teams: [{ id: tem_day, name: Day }]
operator:
  rule_sets: [{ id: rul_any }]
  staff_groups:
    - { id: stg_both, name: Both, queues: [${SUPPORT.id}, ${TASKS.id}] }
    - { id: stg_helio, name: Helio, queues: [${REFUNDS.id}] }
    - { id: stg_other, name: Foreign group, queues: [que_portal-other] }\n`,
    )
    .replace(
      '    queues:\n      - { id: que_portal-tasks',
      `${campaign('other', 'Foreign campaign', 'que_portal-calls')}    queues:\n      - { id: que_portal-calls, name: Calls, offer_timeout: 60s, required_skills: [skl_portal] }\n      - { id: que_portal-tasks`,
    )
    .replace('    flows:\n', `${campaign('helio', 'Renewals', SUPPORT.id)}${INBOX}    flows:\n`)
    .replace('name: Vera Schneider\n', 'name: Vera Schneider\n    team: tem_day\n') +
  `  - { login: sven, name: Sven, role: supervisor, companies: [${HELIO}] }
  - { login: tina, name: Tina, role: supervisor, teams: [tem_day] }
  - { login: eva, name: Eva, role: evaluator, companies: [${HELIO}] }\n`;

const campaign = (id: string, name: string, queue: string) =>
  `    campaigns: [{ id: cpg_${id}, name: ${name}, queue: ${queue}, purpose: sales, mode: preview, caller_id: '${SUPPORT.number}' }]\n`;

/** Without a client these pages only ask for one. */
const NEEDS_CLIENT = new Set(['/intraday', '/schedule/forecast', '/do-not-call']);

/** Opens the pages, and all that they link to. Returns the paths, and what was refused or showed another client. */
async function crawl(page: Page, paths: string[]): Promise<{ paths: string[]; faults: string[] }> {
  const faults = new Set<string>();
  const waiting = new Set<unknown>();
  let askedCount = 0;
  page.on('request', (it) => {
    waiting.add(it);
    askedCount += 1;
  });
  // A request of the page before may end without an event.
  page.on('framenavigated', () => waiting.clear());
  page.on('requestfailed', (it) => waiting.delete(it));
  page.on('response', (it) => {
    waiting.delete(it.request());
    if ([403, 404].includes(it.status())) faults.add(`${new URL(page.url()).pathname}: ${new URL(it.url()).pathname}`);
  });
  for (const path of paths) {
    await page.goto(NEEDS_CLIENT.has(path) ? `${path}?client=${HELIO}` : path);
    await page.locator('main').first().waitFor();
    await railOf(page).waitFor({ state: 'attached' });
    if (path === '/floor' || path === '/desk') await railOf(page).locator('[aria-current]').click();
    // A page asks in several rounds. If the machine pauses, a late round is missed, which fails nothing.
    let askedBefore = -1;
    const settled = () => waiting.size === 0 && askedBefore === askedCount;
    await expect.poll(() => settled() || ((askedBefore = askedCount), false), { intervals: [200] }).toBe(true);
    const text = await page.locator('body').innerText();
    for (const [word] of text.matchAll(new RegExp(`Foreign \\w+|${HOSTILE}|does not exist|no such page`, 'gi')))
      faults.add(`${path}: ${word}`);
    const links = await page
      .locator('a[href^="/"]:not([download]):not([href^="/v1/"])')
      .evaluateAll((all) => all.map((it) => (it as HTMLAnchorElement).pathname));
    // One day or month stands for all.
    const kind = (it: string) => it.replace(/\d{4}-\d\d(-\d\d)?/, 'date');
    for (const link of links) if (!paths.some((it) => kind(it) === kind(link))) paths.push(link);
  }
  return { paths, faults: [...faults] };
}

const STAFF = ['/floor', '/campaigns', '/intraday', '/schedule'];

for (const [role, visitor, tabs] of [
  ['a supervisor of a client', { login: 'sven' }, [...STAFF, `/${HELIO}/invoices`, `/${HELIO}/forms`]],
  ['a supervisor of a team', { login: 'tina' }, [...STAFF, `/${HELIO}/reports`]],
  ['an evaluator of a client', { login: 'eva' }, ['/quality', `/${HELIO}/calls`, `/${HELIO}/forms`, `/${HELIO}/exam`]],
  ['a manager', 'manager', [`/${HELIO}/disputes`]],
  ['a reader', 'reader', [`/${HELIO}/reports`]],
  ['a client’s key', { key: CLIENT_KEY }, [`/${HELIO}/exports`]],
  ['an agent', 'agent', ['/desk', '/my-shifts']],
] as const) {
  const tag = role === 'a supervisor of a team' ? ' @short' : '';
  test(`every page that is offered to ${role} opens${tag}`, async ({ cluster, signIn }) => {
    await cluster.apply(withLimits(cluster.document));
    const message = { company_id: HELIO, inbox_id: 'inb_app', externalId: '1', address: 'ute', text: 'Hello' };
    const { contactId } = await until('the inbox takes a message', () =>
      cluster.post('/v1/companies/{company_id}/inboxes/{inbox_id}/messages', message),
    );
    // Until a service knows a thing, it answers 404 too.
    for (const path of [
      `companies/${HELIO}/contacts/${contactId}`,
      `companies/${HELIO}/invoices/running`,
      `companies/${HELIO}/campaigns/cpg_helio/status`,
      'staff-groups/stg_both/shift-requests',
      'agents/agt_portal-41/quality',
    ]) {
      await until(path, () => cluster.request('GET', `/v1/${path}`));
    }
    const page = await signIn(visitor);
    await page.getByRole('navigation', { name: 'Main' }).getByRole('link').first().waitFor();
    const { paths, faults } = await crawl(page, visitor === 'agent' ? ['/'] : ['/', `/${HELIO}`]);
    expect(faults).toEqual([]);
    expect(paths).toEqual(expect.arrayContaining([...tabs]));
  });
}
