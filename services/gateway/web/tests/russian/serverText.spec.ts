// What the server says in English, the Russian portal shows in Russian.
import { expect, test } from '../support/fixtures';

test('the server’s problems are Russian, under a field and in a document @short', async ({ cluster, signIn }) => {
  const page = await signIn('administrator', '/setup/queues?id=que_portal-h1', { language: 'ru' });
  const name = page.getByLabel('Название', { exact: true }).first();
  await name.fill('я'.repeat(300));
  await expect(name).toHaveAccessibleDescription('Название или имя — не длиннее 200 байт');
  await name.fill('Technical support');

  await page.goto('/setup/document');
  const broken = cluster.document.replaceAll(
    /\b(limit|channel|offer_timeout|recording|metric|period|number|flow): [^,}\n]+/g,
    '$1: closed',
  );
  await page.getByLabel('Документ', { exact: true }).fill(broken);
  await page.getByRole('button', { name: 'Что изменится?' }).click();
  const faults = page.locator('.faults li > span');
  await expect(faults.first()).toContainText('«closed» — не длительность');
  await expect(faults.filter({ hasText: 'канал' }).first(), 'what can be typed stays').toContainText('voice, chat');
  const texts = await faults.allInnerTexts();
  expect(new Set(texts).size).toBeGreaterThan(6);
  expect(texts.filter((it) => /[a-z] [a-z]/.test(it))).toEqual([]);
});
