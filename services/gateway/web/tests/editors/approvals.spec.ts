// A client's manager reads what a proposal changes, without ids, keys or Markdown.
import { expectAccessible } from '../support/axe';
import { submit } from '../support/dialog';
import { expect, test } from '../support/fixtures';
import { LAPTOP, layoutFaults } from '../support/layout';
import { HELIO } from '../support/scene';

const APPROVALS = `/${HELIO}/agreement/approvals`;
const TECHNICAL = /[a-z]_[a-z]|\*\*|\{\{|\]\(|^#|\b(mon|fri|sat|easter|true|false)\b/m;

test('a manager reads a changed script and changed codes, and approves them @short', async ({ cluster, signIn }) => {
  const agreed = cluster.document.replace('name: Helio Mobile', '$&\n    approvals: [scripts, wrap_up_codes]');
  await cluster.apply(agreed);
  await cluster.apply(
    agreed
      .replace('**customer number**', '**contract number**')
      .replace('title: Greeting', '$&\n        queues: [que_portal-h2]')
      .replace('{ code: sold, meaning: Plan sold }', '{ code: left, meaning: Customer left }'),
  );

  const page = await signIn('manager', APPROVALS);
  const script = page.getByRole('group', { name: 'Greeting' });
  await expect(script.locator('del')).toHaveText(['All', 'customer']);
  await expect(script.locator('ins')).toHaveText(['Refunds', 'contract']);
  await expect(script.locator('b ins')).toHaveText('contract');
  await expect(page.getByRole('group', { name: 'Plan sold' })).toContainText('removed');
  await expect(page.getByRole('group', { name: 'Customer left' })).toContainText('added');
  const unchanged = page.getByRole('group', { name: 'Problem solved' });
  await expect(unchanged).toBeHidden();
  await page.getByText('Unchanged: Problem solved').click();
  await expect(unchanged).toBeVisible();
  expect(await page.getByRole('main').innerText()).not.toMatch(TECHNICAL);

  await page.getByRole('button', { name: /^Approve: / }).click();
  await submit(page, 'Approve');
  await expect(page.locator('h1')).toHaveText('No change waits for approval');
  await page.getByText('Old and new').click();
  await expect(script.locator('ins')).toHaveText(['Refunds', 'contract']);
  expect(await cluster.run('get')).toContain('Customer left');
});

/** The scene with something of every scope, as it is agreed or as it is proposed. */
function withAllScopes(document: string, proposed: boolean): string {
  const either = <T>(before: T, after: T) => (proposed ? after : before);
  const consent = { name: 'agrees_now', label: 'Клиент согласен?', kind: 'yes_no', required: proposed };
  const pages = [
    {
      name: 'first_page',
      title: 'Знакомство',
      fields: [consent],
      branches: [{ field: 'agrees_now', is: ['no'], to: either('end', 'last_page') }],
      next: either('last_page', 'offer_page'),
    },
    ...either([], [{ name: 'offer_page', title: 'Предложение', text: 'Предложите тариф для города {{lead.city}}.' }]),
    { name: 'last_page', title: 'Прощание', text: 'Поблагодарите за звонок.' },
  ];
  const text = `# Начало\n\nЗдравствуйте, меня зовут {{agent}}.\n\nСкажите, что разговор ${either('может быть записан', '**записывается**')}, и спросите номер договора.\n\n- Не перебивайте\n- Не обещайте сроков`;
  const greets = {
    key: 'greets_well',
    text: 'Оператор поздоровался',
    ...either({}, { guidance: 'Назвал имя и компанию.' }),
  };
  const solves = { key: 'solves_it', text: 'Вопрос решён', ...either({ critical: 'customer' }, {}) };
  const choices = [{ text: 'Тёплый', points: 3 }, { text: 'Сухой' }];
  const questions = either<object[]>(
    [greets, solves],
    [solves, greets, { key: 'tone_of', text: 'Тон разговора', answer: 'choice', choices }],
  );
  const company = {
    approvals: ['scripts', 'hours', 'wrap_up_codes', ...either(['forms'], [])],
    exam: { id: 'exm_helio', title: 'Тарифы', voluntary: true, ...either({ pass_mark: '90 %' }, { validity: '180d' }) },
    trial: { id: 'trl_first', from: '2099-01-01', to: either('2099-01-31', '2099-02-28') },
    evaluation_forms: [{ id: 'frm_calls', title: 'Звонки', groups: [{ title: 'Разговор', questions }] }],
  };
  const calendar = {
    id: 'cal_office',
    time_zone: 'Europe/Moscow',
    open: ['mon-fri 09:00-18:00', ...either([], ['sat 10:00-14:00'])],
    closed_dates: ['01-01..01-08', ...either(['easter+1'], ['2099-05-10'])],
    open_dates: either([], ['2099-12-31 09:00-13:00']),
  };
  const keys = Object.entries(company).map(([key, value]) => `\n    ${key}: ${JSON.stringify(value)}`);
  return `calendars: [${JSON.stringify(calendar)}]\n${document}`
    .replace('name: Helio Mobile', `$&${keys.join('')}`)
    .replace(
      /title: Greeting\n.*/,
      `title: Приветствие\n        text: ${JSON.stringify(text)}\n        pages: ${JSON.stringify(pages)}`,
    )
    .replace('Plan sold', either('Тариф продан', 'Тариф продан и оплачен'))
    .replace('id: flw_portal-h1,', '$& name: Поддержка, calendar: cal_office,')
    .replace('id: flw_portal-h2,', either('$&', '$& calendar: cal_office,'));
}

test('every scope reads in Russian on a laptop, without an id', async ({ cluster, signIn }) => {
  const scene = cluster.document;
  await cluster.apply(withAllScopes(scene, false));
  await cluster.apply(withAllScopes(scene, true));

  const page = await signIn('manager', APPROVALS, { language: 'ru', viewport: LAPTOP });
  const marked = (tag: string, text: string) => page.locator(tag).getByText(text, { exact: true }).first();
  for (const text of ['может быть записан', 'Конец скрипта', 'Круглосуточно', 'Формы оценки', 'Критично для клиента'])
    await expect(marked('del', text)).toBeVisible();
  for (const text of ['записывается', 'Предложение', 'сб 10:00–14:00', 'и оплачен', 'Тон разговора', '80 %', '180 дн.'])
    await expect(marked('ins', text)).toBeVisible();
  await expect(page.getByText(/перенос с места/)).toHaveCount(1);

  const folded = page.getByRole('main').locator('details:not([open]) > summary');
  while ((await folded.count()) > 0) await folded.first().click();
  await expect(page.getByText('меня зовут ‹имя оператора›')).toBeVisible();
  expect(await page.getByRole('main').innerText()).not.toMatch(TECHNICAL);
  expect(await layoutFaults(page)).toEqual([]);
  await expectAccessible(page);
  await expectAccessible(page, { width: 390, colorScheme: 'dark' });
});
