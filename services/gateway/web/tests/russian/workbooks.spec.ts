// The files that the Russian portal saves.
import { downloaded } from '../onboarding/steps';
import { button, startWithList, withCampaign } from '../support/campaign';
import { expect, test } from '../support/fixtures';
import { HELIO, VERA } from '../support/scene';
import { until } from '../support/until';
import { workbook } from './workbook';

test('files have Russian words, and names in place of ids', async ({ cluster, signIn, phones }) => {
  await cluster.apply(withCampaign(cluster, '{ id: rul_any, name: Общие }').replace('Plan sold', 'Продажа'));
  await startWithList(signIn, 'Телефон,lead_state\n+493023125111,closed\n,новый\n');
  await phones.seat(VERA);
  const desk = await signIn('agent', '/desk');
  await button(desk, 'Next lead: Renewals').click();
  await button(desk, 'Call').click();
  await phones.carrier.connected();
  await button(desk, 'Do not call').waitFor();
  await phones.carrier.hangUp();
  await cluster.slot(VERA.id, 'WRAP_UP');
  await cluster.post('/v1/agents/{agent_id}:finishWrapUp', { agent_id: VERA.id, wrapUpCode: 'sold' });
  const invoice = () => cluster.get('/v1/companies/{company_id}/invoices/running', { company_id: HELIO });
  await until('the call is charged', async () => (await invoice()).totalMicros !== '0');
  const hour = Math.floor(Date.now() / 3_600_000);
  const hours = { fromMs: String((hour - 1) * 3_600_000), untilMs: String((hour + 1) * 3_600_000) };
  const worked = async () => (await cluster.get('/v1/timesheets', hours)).lines.some((it) => it.companyId === HELIO);
  await until('the call is in the timesheet', worked);

  const page = await signIn('administrator', `/${HELIO}/campaigns/cpg_helio`, { language: 'ru' });
  await page.getByRole('heading', { name: 'Строк: 2, результатов: 1' }).waitFor();
  const check = async (name: string | RegExp, texts: string[]) => {
    const file = await workbook(page, name);
    const cells = [file.sheet, ...file.rows.flat()];
    expect([file.name, ...cells]).toEqual(expect.arrayContaining(texts));
    expect(cells.filter((it = '') => /^(?!ctc_).*[a-z]/.test(it) && !texts.includes(it))).toEqual([]);
  };
  await page.goto(`/${HELIO}/campaigns/cpg_helio/lists`);
  await check(/^Результаты/, ['leads-результаты.xlsx', 'lead_state', 'closed', 'Продажа', 'В строке нет телефона.']);
  await page.goto(`/${HELIO}/campaigns/cpg_helio/compliance`);
  await check('Попытки с основаниями', ['Попытки', 'leads.csv', 'соединено', 'Продажа', 'Общие', 'Europe/Berlin']);
  await page.goto(`/${HELIO}/exports`);
  await page.getByLabel('Данные').first().selectOption('timesheets');
  await button(page, 'Выгрузить').click();
  await check(/^portal-h.*xlsx$/, ['Рабочее время', 'День', 'Vera Schneider']);
  await page.goto(`/${HELIO}/invoices/running`);
  await check('Скачать позиции на сегодня', ['Детализация', 'Строка счёта', 'Calls', 'Vera Schneider']);

  await page.goto('/setup/agents');
  await page.getByRole('row', { name: 'Vera' }).waitFor();
  const agents = await downloaded(page, 'Выгрузить таблицей');
  expect(agents).toMatch(/"ID оператора";.*"Звонки, Чаты 2"/s);
  await page.goto('/setup/import');
  const buffer = Buffer.from(agents.replace('Vera Schneider', 'Вера'));
  await page.locator('[type=file]').setInputFiles({ name: 'agents.csv', mimeType: 'text/csv', buffer });
  await expect(page.getByRole('row', { name: 'Вера' })).toContainText('Vera Schneider');
});
