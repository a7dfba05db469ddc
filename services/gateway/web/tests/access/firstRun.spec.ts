// The way into an empty cluster.
import { readFileSync } from 'node:fs';

import { expectAccessible } from '../support/axe';
import { expect, test } from '../support/fixtures';
import { until } from '../support/until';

test.use({ seed: 'none' });

test('the printed link makes the first administrator, in Russian @short', async ({ cluster, signIn }) => {
  const link = await until(
    'the link is printed',
    async () => /(http\S+#setup-\w+)\n/.exec(readFileSync(cluster.log, 'utf8'))?.[1],
  );
  const page = await signIn(null, '/', { language: 'ru', timezoneId: 'Asia/Yekaterinburg' });
  await expect(page.getByText('ещё нет учётных записей')).toBeVisible();

  await page.goto('/welcome#setup-outdated');
  await page.getByLabel('Ваша компания').waitFor();
  await page.reload();
  await page.getByLabel('Ваша компания').fill('ООО «Звонок»');
  await page.getByLabel('Ваше имя').fill('Ёлкина Алёна');
  await page.getByLabel('Логин').fill('Алёна');
  await page.getByLabel('Пароль').fill('верная лошадь');
  await page.getByLabel('Ещё раз').fill('верная лошадь');
  await expectAccessible(page);
  const save = page.getByRole('button', { name: 'Сохранить и войти' });
  await save.click();
  await expect(page.getByText('Откройте последнюю ссылку')).toBeVisible();

  await page.goto(link);
  await save.click();
  await expect(page).toHaveURL('/setup/start');
  await expect(page.getByRole('link', { name: 'ООО «Звонок»' })).toBeVisible();
  expect(await (await page.request.get('/session')).json()).toMatchObject({
    role: 'administrator',
    name: 'Ёлкина Алёна',
    language: 'ru',
    timeZone: 'Asia/Yekaterinburg',
  });

  const late = await signIn(null, link, { language: 'ru' });
  await expect(late.getByText('Кластер уже настроен')).toBeVisible();
  await expect(late.locator('form')).toHaveCount(0);
});
