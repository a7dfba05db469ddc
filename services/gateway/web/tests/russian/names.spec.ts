// Cyrillic names in the set-up, on the floor and in the chat.
import { button } from '../onboarding/steps';
import { expect, test } from '../support/fixtures';
import { LAPTOP } from '../support/layout';
import { CHATS, VERA } from '../support/scene';
import { SITE_INBOX, withSite } from '../support/site';
import { until } from '../support/until';

/** In the order of the alphabet, which is neither that of their ids nor that of Unicode. */
const NAMES = ['Егорова Алена', 'Ёлкина Алёна Петровна', 'Жукова Алёна'] as const;
const RUSSIAN = { language: 'ru', viewport: LAPTOP } as const;

test('agents are sorted and found in Russian, and a customer sees no surname @short', ({ cluster, signIn }) =>
  withSite(cluster.http, async (site) => {
    const inbox = `{ id: ${SITE_INBOX}, name: Сайт, queue: ${CHATS.id}, web_chat: { origins: ['${site}'] } }`;
    await cluster.apply(
      cluster.document
        .replace('Olga Petrova', NAMES[0])
        .replace('Vera Schneider', NAMES[1])
        .replace('Mira Lindt', NAMES[2])
        .replace('    flows:\n', `    inboxes: [${inbox}]\n    flows:\n`),
    );
    await until('the gateway has the names', async () =>
      JSON.stringify(await cluster.get('/v1/names')).includes(NAMES[1]),
    );
    const page = await signIn('administrator', '/floor?q=алена', RUSSIAN);
    await expect(page.locator('.agent-table tbody th')).toHaveText(NAMES);
    await page.goto('/setup/agents?q=АЛЁНА');
    await expect(page.locator('.agent-rows tbody tr')).toContainText(NAMES);

    await cluster.post('/v1/agents/{agent_id}:signIn', { agent_id: VERA.id });
    await cluster.post('/v1/agents/{agent_id}:goReady', { agent_id: VERA.id });
    const headers = { 'x-visitor-token': 'x'.repeat(22) };
    const availability = `${cluster.http}/chat/${SITE_INBOX}/availability`;
    await until('the chat is staffed', async () => (await (await fetch(availability, { headers })).json()).online);
    const [desk, visitor] = [await signIn('agent'), await signIn(null, site)];
    await button(visitor, 'Chat').click();
    const chat = visitor.frameLocator('iframe');
    await chat.getByRole('textbox', { name: 'Message', exact: true }).fill('Здравствуйте');
    await visitor.keyboard.press('Enter');
    await button(desk, 'Accept').click();
    await expect(chat.getByText('You are chatting with Алёна', { exact: true })).toBeVisible();

    await page.getByRole('link', { name: NAMES[1] }).click();
    await page.getByLabel('Имя для клиентов').fill('Елена');
    await page.keyboard.press('Control+Enter');
    await button(page, /^Применить/).click();
    await expect(chat.getByText('You are chatting with Елена', { exact: true })).toBeVisible();
  }));

test('the time zone and an invalid field are explained in Russian', async ({ signIn }) => {
  const page = await signIn('administrator', '/setup/agents?zone=Europe/Moscow', RUSSIAN);
  await expect(page.getByLabel('Часовой пояс').locator(':checked')).toHaveText('Москва');
  await button(page, 'Добавить оператора').click();
  const name = page.getByRole('dialog').getByLabel('Имя', { exact: true });
  await name.press('Enter');
  await expect(name).toHaveJSProperty('validationMessage', 'Заполните это поле.');
  await name.fill('Ким Олег');
  await name.press('Enter');
  await expect(page.getByRole('row', { name: /Ким Олег/ })).toBeVisible();
});

test('the floor shows a whole state beside the panel', async ({ cluster, signIn }) => {
  const agent_id = 'agt_portal-pia';
  await cluster.post('/v1/agents/{agent_id}:signIn', { agent_id });
  await cluster.post('/v1/agents/{agent_id}:goNotReady', { agent_id, reason: 'training' });
  const page = await signIn('supervisor', `/floor?agent=${agent_id}`, RUSSIAN);
  const state = page.getByRole('cell', { name: 'Перерыв: training' });
  await expect(page.locator('.agent-panel')).toBeVisible();
  const cut = await state.evaluate((cell) =>
    [cell, ...cell.querySelectorAll('*')].some((it) => it.scrollWidth > it.clientWidth),
  );
  expect(cut).toBe(false);
});
