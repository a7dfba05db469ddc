// Every route for every role, in both languages and with long names: no id, foreign word, layout fault or finding of axe.
import type { Page } from '@playwright/test';
import type { AnyRouter } from '@tanstack/react-router';

import type { Role } from '../../src/api/session';
import type { Api } from '../support/api';
import { expect, test, type Visitor } from '../support/fixtures';
import { LAPTOP, LONG_NAME } from '../support/layout';
import { entriesOf, railOf } from '../support/navigation';
import { until } from '../support/until';
import { detailsOf } from './details';
import { Inspector } from './inspector';
import { settled, watchRequests } from './requests';
import { watchTypedTexts } from './texts';

const ROLES: Record<Role, Visitor> = {
  manager: 'manager',
  administrator: 'administrator',
  supervisor: 'supervisor',
  evaluator: { login: 'vera' },
  agent: 'agent',
  reader: 'reader',
};
const TEAM_LEAD = { login: 'tilda' };
/** These get a part of a role's pages with fewer names. Russian shows every fault of that kind, so English leaves them out. */
const RESTRICTED = { 'team lead': TEAM_LEAD, 'client’s key': { key: 'demo-aurora-key' } };

/** Routes that only lead to another. */
const REDIRECTS = ['/setup', '/admin/configuration', '/admin/keys', '/admin/audit'];
const NO_PAGE = /^(Nothing is here|This page could not be drawn|Здесь ничего нет|Не удалось показать страницу)/;

/** Other tests share the demo, so the names change only on their way to this page. */
async function prepare(page: Page): Promise<void> {
  await page.addInitScript((name) => {
    const { fetch } = window;
    window.fetch = async (...of) => {
      const response = await fetch(...of);
      if (response.status !== 200 || !/\/(session|names)$/.test(response.url)) return response;
      return new Response((await response.text()).replaceAll(/Northwind[^"]*|Aurora Travel GmbH/g, name), response);
    };
  }, LONG_NAME);
  await watchTypedTexts(page);
  await watchRequests(page);
}

/** Adds a supervisor who is limited to a client and a team, which the demo lacks, and returns all logins. */
async function addTeamLead(api: Api): Promise<string[]> {
  const logins = async () => (await api.get('/v1/people')).people.map((it) => it.login);
  const exists = async () => (await logins()).includes(TEAM_LEAD.login);
  const limits = { companies: ['cmp_aurora'], teams: ['tem_travel'] };
  if (!(await exists()))
    await api.post('/v1/people', { ...TEAM_LEAD, name: 'Tilda', role: 'ROLE_SUPERVISOR', ...limits });
  await until('the gateway knows the team lead', exists);
  return logins();
}

const routerOf = (page: Page) => page.evaluateHandle<AnyRouter>('__TSR_ROUTER__');
const pathOf = (address: string) => address.replace(/\/?([?#].*)?$/, '');

const placesOf = (page: Page) =>
  page
    .locator('.top > *, .groups > a')
    .evaluateAll((all) => all.map((it) => it.getBoundingClientRect()).map(({ x, width }) => [x, width]));

/** The first entry of a list in Set-up. Inboxes have a form for each channel, so all of them. */
const itemsOn = (page: Page, path: string) =>
  page
    .locator(`main a[href^="${path}?"][href*="id="]`)
    .evaluateAll((all) => all.map((it) => it.getAttribute('href')!))
    .then((all) => (path === '/setup/inboxes' ? all : all.slice(0, 1)));

class Sweep extends Inspector {
  readonly routes = new Set<string>();
  readonly #addresses = new Set<string>();

  /** Inspects an address, and returns its heading. */
  async visit(page: Page, who: string, at: string): Promise<string> {
    const router = await routerOf(page);
    const route = pathOf(await router.evaluate((it, path) => it.matchRoutes(path).at(-1)!.fullPath, pathOf(at)));
    // A page must work with its own styles and messages alone, and with the styles of all pages before it.
    if (at.includes('#') || (this.language === 'en' && !this.routes.has(route))) await page.goto(at);
    else await page.evaluate((to) => history.pushState(history.state, '', to), at);
    this.routes.add(route);
    this.#addresses.add(at);
    await page.locator('h1').first().waitFor();
    await page.waitForFunction((it) => it.state.status === 'idle', await routerOf(page));
    await settled(page);
    await expect(page.locator('html')).toHaveAttribute('lang', this.language);
    const heading = await page.locator('h1').first().innerText();
    await this.inspect(page, route === '/setup/$section' ? pathOf(at) : route, `${who}, ${at}`);
    return heading;
  }

  /** Visits each entry of the navigation, with its details: in English, those that are new. The frame stays the same throughout. */
  async visitAll(page: Page, who: string, details: Record<string, string[]>): Promise<void> {
    const entries = await entriesOf(page);
    const [groups, places] = [await railOf(page).textContent(), await placesOf(page)];
    const visit = async (at: string) => {
      // An empty page passes every check.
      expect.soft(await this.visit(page, who, at), at).not.toMatch(NO_PAGE);
      expect.soft(await railOf(page).textContent(), at).toBe(groups);
      if (!at.includes('/wall')) expect.soft(await placesOf(page), at).toEqual(places);
    };
    for (const { href } of entries) {
      await visit(href);
      await page.locator(`.navigation [aria-current][href="${href}"]`).first().waitFor({ state: 'attached' });
      for (const at of [...(await itemsOn(page, pathOf(href))), ...(details[pathOf(href)] ?? [])]) {
        if (this.language === 'ru' || !this.#addresses.has(at)) await visit(at);
      }
    }
  }
}

for (const language of ['en', 'ru'] as const) {
  // One test for all roles, since together they cover the routes, and none repeats what another has checked.
  test(`no page of any role has a fault in ${language}`, async ({ cluster, signIn }) => {
    test.setTimeout(1_800_000);
    const sweep = new Sweep(language, await addTeamLead(cluster));
    const details = await detailsOf(cluster);
    const options = { language, viewport: LAPTOP, prepare };

    for (const [who, visitor] of Object.entries({ ...ROLES, ...(language === 'ru' && RESTRICTED) })) {
      await test.step(who, async () => {
        const page = await signIn(visitor, '/?client=cmp_aurora', options);
        await sweep.visitAll(page, who, details);
        if (who === 'manager') expect(await sweep.visit(page, who, '/cmp_borealis/calls')).toMatch(NO_PAGE);
        await page.close();
      });
    }
    const page = await signIn(null, '/', options);
    await page.locator('h1').waitFor();
    const invitation = await cluster.post('/v1/people/{login}:invite', TEAM_LEAD);
    for (const at of ['/welcome#pass-none', '/', invitation.path]) await sweep.visit(page, 'signed out', at);

    expect.soft([...sweep.faults].map(([fault, place]) => `${place}: ${fault}`)).toEqual([]);
    const routes = await (await routerOf(page)).evaluate((it) => Object.keys(it.routesByPath));
    const unvisited = routes.map(pathOf).filter((it) => !sweep.routes.has(it));
    expect(new Set(unvisited), 'routes that no role visited').toEqual(new Set(REDIRECTS));
  });
}
