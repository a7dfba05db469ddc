// Text prompts: typed in the flow editor, and spoken by espeak-ng.
import type { Page } from '@playwright/test';

import { expectAccessible } from '../support/axe';
import { expect, test } from '../support/fixtures';
import { LAPTOP, layoutFaults } from '../support/layout';
import { wav } from '../support/wav';

const button = (page: Page, name: string | RegExp) => page.getByRole('button', { name, exact: true });
const field = (page: Page, label: string) => page.getByRole('main').getByLabel(label, { exact: true });

async function apply(page: Page) {
  await button(page, /^Apply \d+ change/).click();
  await expect(page.getByText(/Revision \d+ is applied/)).toBeVisible();
}

test('a text is typed, heard and applied in the flow editor', async ({ cluster, signIn }) => {
  const page = await signIn('administrator', '/setup/flows?id=flw_portal-h1', { viewport: LAPTOP });
  let previewCount = 0;
  page.on('request', (it) => (previewCount += Number(it.url().endsWith('/v1/prompts:preview'))));
  const [editor, spoken] = [page.locator('.text-editor'), page.locator('.text-preview blockquote')];
  await button(page, 'Type text').first().click();
  await expect(field(page, 'Text')).toBeFocused();
  await field(page, 'Text').pressSequentially('Pay by {due:day}');
  await button(page, 'Listen').click();
  await expect(editor.getByRole('alert')).toContainText('day is no format');

  const text = 'Please pay {sum:EUR} by {due:date}.';
  await field(page, 'Text').fill(text);
  await expect(editor.getByRole('alert')).toBeEmpty();
  await button(page, 'Listen').click();
  await expect(spoken).toHaveText(/^Please pay [^{]+ euros.* by [^{]+$/);
  await expect.poll(() => editor.locator('audio').evaluate((it: HTMLAudioElement) => it.duration)).toBeGreaterThan(1);
  await field(page, 'sum').fill('42');
  await field(page, 'due').fill('2027-03-04');
  await expect(spoken).toBeHidden();
  await button(page, 'Listen').click();
  await expect(spoken).toContainText(/forty.two euros.*March/);
  expect(await layoutFaults(page)).toEqual([]);
  await expectAccessible(page);

  await button(page, 'Use text').click();
  await expect(field(page, 'Greeting')).toHaveValue('Please pay … by …');
  await button(page, 'Edit text').click();
  await field(page, 'Text').fill('Pay {sum');
  await expect(field(page, 'Text')).toHaveAccessibleDescription('the brace at character 5 has no partner', {
    ignoreCase: true,
  });
  await button(page, 'Done').click();
  await expect(page.locator('.entry', { hasText: 'Greeting' })).toContainText('has no partner');
  await button(page, 'Edit text').click();
  await field(page, 'Text').fill(text);
  await field(page, 'Language').fill('en-us');
  await button(page, 'Done').click();
  await button(page, 'Test call').click();
  await expect(page.locator('.trial blockquote')).toHaveText(text);
  expect(previewCount).toBe(3);
  await button(page, 'Listen').click();
  await expect(spoken).toContainText('euros');

  await page.keyboard.press('Control+Enter');
  await apply(page);
  const document = await cluster.run('get');
  for (const part of [text, 'language: en-us', 'greeting_prompt: please-pay-by']) expect(document).toContain(part);
});

test('a recording replaces a text, and a text the recording', async ({ cluster, signIn }) => {
  const page = await signIn('administrator', '/setup/prompts', { viewport: LAPTOP });
  await button(page, 'New: Prompt').click();
  await page.getByRole('dialog').getByLabel('Text').fill('Guten Tag');
  await button(page, 'Add the prompt').click();
  await field(page, 'Language').fill('de');
  await field(page, 'Voice').fill('thorsten');
  expect(await layoutFaults(page)).toEqual([]);
  await apply(page);

  await page.getByLabel('To replace it').setInputFiles({ name: 'hello.wav', mimeType: 'audio/wav', buffer: wav() });
  await expect(field(page, 'Text')).toBeHidden();
  await apply(page);
  expect(await cluster.run('get')).not.toMatch(/text: .?Guten Tag|thorsten/);

  await button(page, 'Replace it with a text').click();
  await field(page, 'Text').fill('Good morning');
  await button(page, 'Use text').click();
  await apply(page);
  expect(await cluster.run('get')).toContain('text: Good morning');

  await page.goto('/setup/flows?id=flw_portal-h1');
  await field(page, 'Greeting').fill('Guten Tag');
  await button(page, 'Play Guten Tag').click();
  await expect(page.locator('.text-preview blockquote')).toHaveText('Good morning');
});

test('a client consents that its values go to the text-to-speech server', async ({ cluster, signIn }) => {
  const page = await signIn('administrator', '/setup/clients');
  await page.getByRole('link', { name: /Helio Mobile/ }).click();
  await page.getByText('Speech analytics, text-to-speech and voice bots').click();
  await page.getByLabel('values to go to the text-to-speech server').check();
  await button(page, /^Review/).click();
  await apply(page);
  expect(await cluster.run('get')).toContain('synthesize_values: true');
});
