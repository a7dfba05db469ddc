// From an empty directory to a call, a chat and a running invoice: in Russian, and by the portal alone.
import { readFileSync } from 'node:fs';

import type { Locator, Page } from '@playwright/test';

import { expectAccessible } from '../support/axe';
import { expect, test } from '../support/fixtures';
import { LAPTOP, layoutFaults } from '../support/layout';
import { openPage, railOf } from '../support/navigation';
import { withSite } from '../support/site';
import { until } from '../support/until';

test.use({ seed: 'none' });

/** How long to wait for a button that may vanish by itself. */
const TRY = { timeout: 15_000 };

const button = (within: Page | Locator, name: string | RegExp) => within.getByRole('button', { name, exact: true });

/** A zone in which no day, and so no month, ends for four hours. Midnight is at 21:00 and at 12:00 UTC. */
const zoneFarFromMidnight = () => (new Date().getUTCHours() < 17 ? 'Europe/Moscow' : 'Asia/Kamchatka');

test('an empty cluster gets to an answered call, a chat and a running invoice', async ({ cluster, signIn }) => {
  test.slow();
  const link = await until(
    'the link is printed',
    async () => /(http\S+#setup-\w+)\n/.exec(readFileSync(cluster.log, 'utf8'))?.[1],
  );
  const effort = { startedAtMs: performance.now(), clickCount: 0, fieldCount: 0 };
  const page = await signIn(null, link, { language: 'ru', viewport: LAPTOP, timezoneId: zoneFarFromMidnight() });
  const pane = page.getByRole('complementary', { name: 'Пробный звонок' });
  const click = async (target: Locator, options?: typeof TRY) => {
    await target.click(options);
    effort.clickCount++;
  };
  const press = (name: string | RegExp) => click(button(page, name));
  const pressIfShown = async (target: Locator) => (await target.isVisible()) && click(target, TRY);
  const fill = async (label: string, text: string) => {
    await page.getByLabel(label).fill(text);
    effort.fieldCount++;
  };
  const apply = async () => {
    await press(/^Проверить \d+/);
    await press(/^Применить \d+/);
    await expect(page.getByText(/^Ревизия \d+ применена/)).toBeVisible();
  };

  await test.step('the set-up', async () => {
    await fill('Ваша компания', 'ООО «Звонок»');
    await fill('Ваше имя', 'Алёна Ёлкина');
    await fill('Логин', 'алёна');
    await fill('Пароль', 'верная лошадь');
    await fill('Ещё раз', 'верная лошадь');
    await press('Сохранить и войти');
    await fill('Название первого заказчика', 'Аврора Тур');
    await press('Добавить заказчика');
    await press('Стать оператором');
    await expect(page.getByText('Выполнено шагов: 1 из 7')).toBeVisible();
    await press('Добавить очередь');
    await press('Добавить кнопку звонка');
    await fill('Цена минуты оператора', '12,50');
    await press('Добавить договор');
    await apply();
  });

  await test.step('the call', async () => {
    await press('Начать смену, чтобы ответить');
    await expect(button(pane, 'Начать смену, чтобы ответить')).toBeHidden();
    await expect(pane.getByText('Свободных операторов: 1')).toBeVisible();
    await click(button(pane, 'Позвонить'));
    await click(button(page.getByRole('banner'), 'Ответить'));
    await expect(pane.getByText('Ответ: Алёна Ёлкина')).toBeVisible();
    const seconds = ((performance.now() - effort.startedAtMs) / 1000).toFixed(1);
    console.log(
      `from the link to an answered call: ${effort.clickCount} clicks, ${effort.fieldCount} fields, ${seconds} s`,
    );
    await click(button(pane, 'Завершить'));
    await expect(pane.getByRole('link', { name: 'Открыть обращение' })).toBeVisible();
  });

  let line = '';
  const chatFrom = async (origin: string) => {
    await fill('Адрес сайта', origin);
    await press('Добавить чат');
    await apply();
    line = await page.locator('code').innerText();
    await expect(page.frameLocator('iframe').getByText('Чем можем помочь?')).toBeVisible();
    expect(await layoutFaults(page)).toEqual([]);

    const site = await signIn(null, origin, { language: 'ru' });
    await button(site, 'Чат').click();
    const chat = site.frameLocator('iframe');
    await chat.getByRole('textbox', { name: 'Сообщение' }).fill('Есть туры в Казань?');
    await chat.getByRole('button', { name: 'Отправить' }).click();
    await railOf(page).getByRole('link', { name: 'Рабочее место' }).click();
    const reply = page.getByRole('textbox', { name: 'Ответ', exact: true });
    // The call's wrap-up and the chat's offer also end by themselves.
    await expect(async () => {
      await pressIfShown(button(page, 'Завершить постобработку'));
      await pressIfShown(page.getByRole('button', { name: 'Готов', exact: true, pressed: false }));
      await pressIfShown(button(page, 'Принять'));
      expect(await reply.isVisible()).toBe(true);
    }).toPass();
    await reply.fill('Да, каждую субботу.');
    await press('Отправить');
    await expect(chat.getByText('Да, каждую субботу.')).toBeVisible();
  };
  await test.step('the chat', () => withSite(cluster.http, chatFrom, () => ({ line, language: 'ru' })));

  await test.step('the invoice', async () => {
    await openPage(page, 'Настройка', 'Начало работы');
    await expect(page.getByText('Выполнено шагов: 6 из 7')).toBeVisible();
    await expectAccessible(page);
    await page.getByRole('main').getByRole('link', { name: 'Текущий счёт' }).click();
    const charge = page.getByRole('listitem').filter({ hasText: 'Время операторов' }).first();
    await expect(charge).toContainText('12,50');
    await expect(charge.getByRole('link')).toHaveText(/[1-9].*₽/);
  });
});
