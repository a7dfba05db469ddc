// Interpreter lines, from the set-up to the contact's page.
import { applyChanges, button } from '../onboarding/steps';
import { expectAccessible } from '../support/axe';
import { expect, test } from '../support/fixtures';
import { LAPTOP, layoutFaults } from '../support/layout';
import { HELIO, SUPPORT, VERA } from '../support/scene';

test('a new line gets its code, its interpreter joins a call, and the contact has the time', async ({
  cluster,
  phones,
  signIn,
}) => {
  const admin = await signIn('administrator', `/setup/clients?id=${HELIO}`, { viewport: LAPTOP });
  await button(admin, 'Add an interpreter line').click();
  const line = admin.getByRole('group', { name: 'Interpreter lines 1' });
  await line.getByLabel('Name', { exact: true }).fill('Lingua Phone');
  await line.getByLabel('Number', { exact: true }).fill('+493090012345');
  await line.getByLabel('Digits', { exact: true }).fill(',{language}#,{code}#');
  const language = line.getByRole('group', { name: 'Languages 1' });
  await language.getByLabel('Language', { exact: true }).fill('es');
  await language.getByLabel('Digits').fill('1');
  await button(admin, 'Add a price').click();
  const price = admin.getByRole('group', { name: 'Prices 2' });
  await price.getByRole('combobox').first().selectOption('interpreter_time');
  await price.getByLabel('Languages').fill('es, pt-BR');
  await price.getByLabel('Name', { exact: true }).fill('interpreters');
  await price.getByLabel('Price', { exact: true }).fill('1.10');
  await applyChanges(admin, 2);
  await admin.goto(`/${HELIO}/agreement?on=2099-01-01`);
  await expect(admin.getByRole('main')).toContainText('Only for Spanish and Brazilian Portuguese.');

  await phones.seat(VERA);
  const desk = await signIn('agent', undefined, { viewport: LAPTOP });
  const caller = await phones.dial(SUPPORT.number);
  const { contactId } = await cluster.slot(VERA.id, 'TALKING');
  await button(desk, 'Interpreter').click();
  await expect(desk.getByText('The line’s access code is missing')).toBeVisible();

  await admin.goto(`/setup/clients?id=${HELIO}`);
  const code = line.getByRole('group', { name: 'Access code' });
  await code.getByLabel('Access code').fill('secret');
  await button(code, 'Save').click();
  await expect(code.getByRole('alert')).toContainText('up to 64 digits');
  await code.getByLabel('Access code').fill('4711');
  await button(code, 'Save').click();
  await expect(code).toContainText(/Stored on/);
  await expect(line.getByRole('checkbox')).not.toBeChecked();
  expect(await layoutFaults(admin)).toEqual([]);
  await expectAccessible(admin);

  await button(desk, 'Interpreter').click();
  const party = 'Interpreter: Spanish · Lingua Phone on the line';
  await expect(desk.getByRole('group', { name: 'Consultation' })).toContainText(party);
  await expect.poll(() => phones.carrier.digits).toBe('1#4711#');
  await expect(button(desk, /^(Complete transfer|Interpreter)$/)).toHaveCount(0);
  await button(desk, 'Join').click();
  await expect(desk.getByRole('group', { name: 'Conference' })).toContainText(party);
  await button(desk, 'Hang up on the interpreter').click();
  await expect.poll(() => phones.carrier.inCall).toBe(false);
  await button(desk, 'Interpreter').waitFor();
  await caller.hangUp();

  await admin.goto(`/${HELIO}/calls/${contactId}`);
  await expect(admin.getByRole('region', { name: 'Interpreters' })).toContainText(/Spanish\d+:\d\d$/);
  const story = ['An interpreter was called: Spanish', 'line answered', 'interpreter joined', 'interpreter ended'];
  await expect(admin.locator('.facts li')).toContainText(story);
  await expectAccessible(admin);
});

test('an agent finds one of many languages by keyboard, in Russian', async ({ cluster, phones, signIn }) => {
  const languages = 'und ar de es fa fr pl tr uk zh'.split(' ').map((it) => `{ language: ${it} }`);
  const lines = `    interpreter_lines:
      - { id: itp_lingua, name: Lingua Phone, number: '+493090012345', languages: [${languages.join(', ')}] }
      - { id: itp_voce, name: Voce, number: '+493090012346', languages: [{ language: uk }] }\n`;
  // A recording on request has two controls, so the row is at its longest.
  await cluster.apply(
    cluster.document.replace('    flows:\n', `${lines}$&`).replace('recording: always', 'recording: on_request'),
  );
  await phones.seat(VERA);
  phones.carrier.autoAnswer = false;
  const desk = await signIn('agent', undefined, { viewport: LAPTOP, language: 'ru' });
  await phones.dial(SUPPORT.number);
  await button(desk, 'Начать запись').click();
  await button(desk, 'Пауза записи').click();
  await button(desk, 'Включить запись').waitFor();
  await button(desk, 'Переводчик').waitFor();
  await desk.keyboard.press('Alt+KeyU');
  const picker = desk.getByRole('region', { name: 'Переводчик' });
  await expect(picker.getByRole('listitem').last()).toHaveText('Другой языкLingua Phone');
  expect(await layoutFaults(desk)).toEqual([]);
  await expectAccessible(desk);
  await expect(picker.getByRole('searchbox')).toBeFocused();
  await desk.keyboard.insertText('укр');
  await expect(picker.getByRole('listitem')).toHaveCount(2);
  for (const key of ['ArrowDown', 'ArrowDown', 'Enter']) await desk.keyboard.press(key);
  await expect(desk.getByRole('group', { name: 'Консультация' })).toContainText('украинский · Voce — идёт вызов');
  await expect(button(desk, 'Подключить')).toBeDisabled();
  await expect(picker).toBeHidden();
  expect(await layoutFaults(desk)).toEqual([]);
});
