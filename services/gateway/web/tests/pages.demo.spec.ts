// Each page in both languages, themes and widths: no error, no breach of the content policy, no finding of axe, nothing cut off.

import type { Api } from './support/api';
import { expectAccessible } from './support/axe';
import { AURORA, lastInvoice } from './support/figures';
import { expect, test } from './support/fixtures';
import { LAPTOP, layoutFaults } from './support/layout';
import { settled, watchRequests } from './navigation/requests';

/** An address, and a control that opens a dialog there. */
type View = string | [at: string, opener: string];

async function clientPages(api: Api): Promise<View[]> {
  const { invoice, from, to } = await lastInvoice(api);
  const { items } = await api.get('/v1/companies/{company_id}/items', { ...AURORA, month: invoice.month, pageSize: 1 });
  const { contactId, lineId, itemId } = items[0]!;
  const { disputes } = await api.get('/v1/companies/{company_id}/disputes', AURORA);
  return [
    '/cmp_aurora',
    '/cmp_aurora/live',
    ['/cmp_aurora/forecast', '.heading button.main'],
    `/cmp_aurora/reports?from=${from}&to=${to}`,
    [`/cmp_aurora/calls?from=${to}&to=${to}&outcome=abandoned`, '.range button'],
    `/cmp_aurora/days/${to}`,
    `/cmp_aurora/calls/${contactId}`,
    ['/cmp_aurora/calls/speech', '.range button'],
    '/cmp_aurora/callbacks',
    '/cmp_aurora/quality',
    '/cmp_aurora/calibrations',
    '/do-not-call',
    `/cmp_aurora/invoices/${invoice.month}?line=${encodeURIComponent(lineId)}&item=${itemId}`,
    `/cmp_aurora/invoices/${invoice.month}/reconciliation?row=report%2Fhold`,
    '/cmp_aurora/invoices',
    '/cmp_aurora/disputes',
    `/cmp_aurora/disputes/${disputes[0]?.disputeId}`,
    '/cmp_aurora/exports',
    '/cmp_aurora/campaigns',
    '/cmp_aurora/campaigns/cpg_aurora-survey/lists',
    '/cmp_aurora/agreement',
    ['/cmp_aurora/agreement/approvals', 'article .acts button'],
    ['/cmp_aurora/agreement/trial', '.heading button'],
    '/cmp_aurora/wall',
    '/cmp_borealis/calls',
  ];
}

const STAFF_PAGES: View[] = [
  '/floor?agent=agt_hugo',
  '/wallboard',
  '/campaigns',
  '/cmp_cygnus/campaigns/cpg_cygnus-renewals',
  '/cmp_cygnus/campaigns/cpg_cygnus-renewals/callbacks',
  '/cmp_cygnus/campaigns/cpg_cygnus-renewals/compliance',
  '/cmp_cygnus/campaigns/cpg_cygnus-renewals/settings',
  '/setup/campaigns?client=cmp_cygnus',
  '/setup/rules',
  '/queues/que_aurora-bookings',
  '/intraday?client=cmp_aurora',
  '/schedule',
  '/schedule?view=edit',
  '/schedule/forecast?client=cmp_aurora',
  '/schedule/what-if',
  '/schedule/rules',
  '/quality',
  '/quality/appeals',
  '/quality/kpis',
  '/quality/scorecards',
  '/cmp_aurora/forms',
  '/cmp_aurora/reasons',
  '/cmp_aurora/phrases',
  '/cmp_aurora/exam',
  '/all/calls',
  '/all',
  '/all/reports',
  '/desk?agent=agt_anna',
  '/my-day?agent=agt_hugo',
  '/setup/start',
  '/setup/agents?id=agt_anna',
  '/setup/import',
  '/setup/queues?id=que_aurora-bookings',
  '/setup/clients?id=cmp_aurora',
  '/setup/integrations?client=cmp_aurora',
  '/setup/settings',
  '/setup/revisions',
  '/setup/document',
  ['/setup/access', '.heading button.main'],
  '/setup/audit',
  '/cmp_aurora/agreement/certifications',
  '/admin/billing',
  '/margin?client=cmp_aurora',
];

const PAGES = [
  ['sign-in', null, async () => ['/', '/welcome#pass-none']],
  ['client', 'manager', clientPages],
  ['staff', 'administrator', async () => STAFF_PAGES],
] as const;

/** Where axe looks. Two views cover both languages, themes and widths. */
const VIEWS = [
  ['en', { width: 390, colorScheme: 'light' }],
  ['ru', { width: 1440, colorScheme: 'dark' }],
] as const;

for (const [language, view] of VIEWS) {
  for (const [name, visitor, list] of PAGES) {
    test(`the ${name} pages are accessible in ${language}`, async ({ cluster, signIn }) => {
      test.slow();
      const page = await signIn(visitor, '/nowhere', { language, viewport: LAPTOP, prepare: watchRequests });
      const heading = page.locator('h1').first();
      await heading.waitFor();
      for (const [at = '', opener] of (await list(cluster)).map((it) => [it].flat())) {
        await test.step(at, async () => {
          await page.goto(at);
          // An empty page passes every check.
          await heading.waitFor();
          await settled(page);
          await expect(page.locator('html')).toHaveAttribute('lang', language);
          // Names are the same in every language.
          const title = await heading.innerText();
          if (!/^(Trunkline|Aurora)/.test(title)) expect(/[а-яё]/i.test(title), title).toBe(language === 'ru');
          if (visitor === 'manager')
            expect(await page.locator('body').innerText()).not.toMatch(/\b(agt|que|cmp|ctr)_|undefined|NaN/);
          expect.soft(await layoutFaults(page), at).toEqual([]);
          await expectAccessible(page, view);
          if (opener && language === 'en') {
            await page.locator(opener).first().click();
            await page.getByRole('dialog').waitFor();
            await expectAccessible(page, view);
          }
        });
      }
    });
  }
}
