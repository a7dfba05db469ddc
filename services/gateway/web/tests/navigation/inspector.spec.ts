// The sweep passes when it finds nothing, so each of its checks must find a planted fault here.
import { expect, test, type Page } from '@playwright/test';

import { LAPTOP } from '../support/layout';
import { Inspector } from './inspector';
import { watchRequests } from './requests';
import { watchTypedTexts, type Language } from './texts';

const ADDRESS = 'http://127.0.0.1/planted';
const RESPONSE = { name: 'Night desk', detail: 'not found', report: { reasons: [{ reason: 'Booking/New trip' }] } };

/** The faults of some views of one route. */
async function faultsOf(page: Page, language: Language, ...views: string[]): Promise<string[]> {
  const body = `<!doctype html><html lang="${language}"><title>Trunkline</title><main></main>`;
  await page.route('**', (route) => route.fulfill({ body, contentType: 'text/html' }));
  await Promise.all([watchTypedTexts(page), watchRequests(page), page.setViewportSize(LAPTOP)]);
  await page.goto(ADDRESS);
  await page.evaluate((it) => JSON.parse(it), JSON.stringify(RESPONSE));
  const inspector = new Inspector(language, ['sven']);
  for (const view of views) {
    await page.locator('main').evaluate((main, html) => (main.innerHTML = html), view);
    await inspector.inspect(page, '/planted', '');
  }
  return [...inspector.faults.keys()];
}

const PLANTED: [kind: string, text: string, within?: string][] = [
  ['id', 'Очередь que_sales'],
  ['id', 'agt_anna', '<span title="%">Анна</span>'],
  ['id', 'tem_a', '<select aria-label="Группа"><option>%</option></select>'],
  ['id', 'skl_a', '<label>Навык<input value="%"></label>'],
  ['id', 'cpg_a', '<a href="/"><code>%</code></a>'],
  ['generated id', '01mb8nr9ea3v8dxfk621fskjpj'],
  ['generated id', '3f2b8c1e-77aa-4c0d-9e21-5b6a7c8d9e0f'],
  ['constant', 'WRAP_UP', '<input aria-label="%">'],
  ['constant', 'first_handler'],
  ['message key', 'missing.title'],
  ['login', 'Автор: sven.'],
  ['raw time', '2026-12-31T08:00:00Z'],
  ['raw time', '08:00 UTC'],
  ['raw time', '1798808806858'],
  ['missing value', 'NaN %'],
  ['untranslated', 'Night desk: not found'],
  ['untranslated', '1m30s', '<input aria-label="Пауза" placeholder="%">'],
];
const RIGHT = [
  'Night desk <code>que_night</code>',
  'New trip',
  '+49 1713920066',
  '<label>ID<input value="whk_a"></label>',
];

test('the sweep finds ids and English, and nothing in names', async ({ page }) => {
  const lines = [...PLANTED.map(([, text, within = '%']) => within.replace('%', text)), ...RIGHT];
  const faults = await faultsOf(page, 'ru', lines.map((it) => `<p>${it}</p>`).join(''));
  expect(new Set(faults)).toEqual(new Set(PLANTED.map(([kind, text]) => `${kind}: ${text}`)));
});

test('the sweep finds faults of layout and of axe, also in a later view, a folded part and a dialog', async ({
  page,
}) => {
  const faults = await faultsOf(
    page,
    'en',
    '<h1>Очереди</h1>',
    '<aside style="width: 10px">Queues</aside><p style="width: 500px">Wide</p>',
    '<details><summary>More</summary><p style="color: #ddd">Pale</p></details>',
    '<button popovertarget="new">New</button><div id="new" popover><input></div>',
  );
  expect(faults.map((it) => it.split(':')[0])).toEqual([
    'untranslated',
    'aside. is too wide',
    'overflow at 390 px',
    'color-contrast',
    'label',
  ]);
});
