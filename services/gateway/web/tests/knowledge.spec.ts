/** The knowledge base, from an import to its usage. */

import { mkdirSync, writeFileSync } from 'node:fs';

import type { Locator, Page } from '@playwright/test';

import { expectAccessible } from './support/axe';
import { submit } from './support/dialog';
import { expect, test } from './support/fixtures';
import { LAPTOP, layoutFaults } from './support/layout';
import { HELIO, MARKUP, SUPPORT, VERA } from './support/scene';
import { until } from './support/until';

const AT = `/${HELIO}/knowledge`;
const FILES = {
  'router.md': `# Restarting the router\n\nFor technical support: wait **30 seconds**. \`${MARKUP}\`\n\n![](a.png)`,
  'plans/roaming.html': '<h1>Roaming</h1><p>Free in the EU.</p>',
  'large.txt': 'x'.repeat(512 * 1024 + 1),
  'a.png': '',
};

const press = (within: Page | Locator, name: string) => within.getByRole('button', { name, exact: true }).click();
const follow = (page: Page, name: string) => page.getByRole('main').getByRole('link', { name }).first().click();

test('articles are imported, approved and used, and important news is confirmed', async ({
  cluster,
  phones,
  signIn,
}) => {
  await cluster.apply(cluster.document.replace('    wrap_up_codes:', '    approvals: [articles]\n$&'));
  const company = { company_id: HELIO };
  await until(
    'channels has the scope',
    async () => (await cluster.get('/v1/companies/{company_id}/articles', company)).approvalRequired,
  );
  const folder = test.info().outputPath('help');
  mkdirSync(`${folder}/plans`, { recursive: true });
  for (const [path, text] of Object.entries(FILES)) writeFileSync(`${folder}/${path}`, text);
  const olga = await signIn('supervisor', `${AT}?view=import`);
  await olga.getByLabel('Choose a folder').setInputFiles(folder);
  await press(olga, 'Import');
  await expect(olga.locator('tbody tr')).toHaveText([
    /larger than 512/,
    /^plans\/roaming.*New$/,
    /New, 1 image left out/,
  ]);

  const ines = await signIn('manager', `/${HELIO}/agreement/approvals`);
  await follow(ines, '2 articles or news items wait');
  await press(ines, 'Approve all');
  await submit(ines, 'Approve all');
  await follow(ines, 'Add news');
  await ines.getByLabel('Title').fill('Roaming costs more');
  await ines.getByLabel('Text in Markdown').fill('From **1 February**.');
  await ines.getByLabel('Important').check();
  await expect(ines.getByRole('region', { name: 'Preview' })).toContainText('From 1 February.');
  await expectAccessible(ines);
  await press(ines, 'Save and approve');
  await ines.getByText('Read by 0 of 2').waitFor();

  await phones.seat(VERA);
  await phones.dial(SUPPORT.number);
  const vera = await signIn('agent', '/desk', { viewport: LAPTOP });
  const panel = vera.getByRole('region', { name: 'Knowledge' });
  await expect(panel).toContainText('Suggested for the queue “Technical support”');
  await press(panel, 'Restarting the router');
  await expect(panel).toContainText(MARKUP);
  await press(panel, 'Helpful');
  await panel.getByRole('button', { name: 'Helpful', pressed: true }).waitFor();
  const banner = vera.getByRole('region', { name: 'Unread news' });
  await expect(banner).toContainText('contacts are held back');
  await expect(banner.getByRole('button')).toHaveText(['Read']);
  await press(banner, 'Read');
  await expect(banner).toContainText('From 1 February.');
  expect(await layoutFaults(vera)).toEqual([]);
  await expectAccessible(vera);

  // Two editors collide, and the news changes while the agent has it open.
  await olga.goto(`${ines.url()}&view=edit`);
  await olga.getByLabel('Text in Markdown').fill('From April.');
  await follow(ines, 'Edit');
  await ines.getByLabel('Text in Markdown').fill('From March.');
  await ines.getByLabel('Confirm again').check();
  await press(ines, 'Save and approve');
  await ines.getByRole('heading', { name: 'Version 2' }).waitFor();
  await press(olga, 'Save');
  await olga.getByText('Version 2 was saved while you were editing').waitFor();
  await expect(olga.getByLabel('Text in Markdown')).toHaveValue('From April.');
  await press(banner, 'I have read this');
  await expect(banner).toContainText(/From March.*This news has changed/s);
  await press(banner, 'I have read this');
  await expect(banner).toBeHidden();

  const submitted = vera.waitForResponse((it) => /"submitted":true/.test(it.request().postData() ?? ''));
  await panel.getByRole('searchbox').fill('satellite dish');
  await submitted;
  await ines.goto(`${AT}?view=news`);
  await ines.getByText('Read by 1 of 2').waitFor();
  await follow(ines, 'Usage');
  await expect(ines.locator('tbody tr')).toHaveText(['Restarting the router110', /^satellite dish/]);
  await expectAccessible(ines);
  await follow(ines, 'Write an article');
  await expect(ines.getByLabel('Title')).toHaveValue('satellite dish');
});
