// A Russian seller and client are set up in the forms, and their invoice has an act.
import { expectAccessible } from '../support/axe';
import { expect, test } from '../support/fixtures';
import { until } from '../support/until';

test.use({ seed: 'empty' });

test('Russian details are checked at their fields, and the invoice has an act', async ({ cluster, signIn }) => {
  const contract = '{ id: ctr_r, version: 1, effective_from: 2026-01-01, fees: [{ name: Линия, price: 900 RUB }] }';
  await cluster.add({
    companies: [`{ id: cmp_r, name: Ромашка, service_level_threshold: 20s, contracts: [${contract}] }`],
  });
  const page = await signIn('administrator', '/setup/settings', { language: 'ru' });
  const field = (label: string) => page.getByLabel(label, { exact: true }).last();
  const press = (name: string | RegExp) => page.getByRole('button', { name, exact: true }).click();
  const fill = async (texts: Record<string, string>) => {
    for (const [label, text] of Object.entries(texts)) await field(label).fill(text);
  };
  const apply = async () => {
    await page.keyboard.press('Control+Enter');
    await press(/^Применить \d+/);
    await expect(page.getByText(/^Ревизия \d+ применена/)).toBeVisible();
  };
  const address = { Город: 'Тула', 'Улица, дом': 'Лесная, 5' };

  await press('Добавить юрлицо');
  await fill({ ...address, Название: 'ООО «Звонок»', 'Префикс номера счёта': 'СЧ-' });
  await expect(field('КПП')).toBeHidden();
  await fill({ 'Код страны': 'ru', ИНН: '7700123450', КПП: '770001001', 'ОГРН или ОГРНИП': '1267700123459' });
  await fill({ 'Расчётный счёт': '40702810200000012345', БИК: '044525225', Банк: 'Первый' });
  await expect(field('ИНН')).toHaveAttribute('aria-invalid', 'true');
  await expectAccessible(page);
  await fill({ ИНН: '7700123459' });
  await apply();

  await page.goto('/setup/clients?id=cmp_r');
  await page.getByText('Выставление счетов').click();
  await field('Выставлять счета этому заказчику').check();
  await fill({ ...address, ИНН: '7800123452', 'Основание (договор)': 'Договор № 14' });
  await apply();

  await until('an invoice', () => cluster.request('POST', '/v1/billing/cmp_r/invoices', { month: '2026-01' }));
  await page.goto('/cmp_r/invoices');
  const [act] = await Promise.all([page.waitForEvent('download'), press('Акт')]);
  expect(act.suggestedFilename()).toBe('Акт-СЧ-000001.pdf');

  await page.goto('/setup/settings');
  await fill({ Банк: 'Второй' });
  await page.keyboard.press('Control+Enter');
  await expect(page.locator('ins')).toHaveText('Название: ООО «Звонок», Банковский счёт: Банк: Второй');
});
