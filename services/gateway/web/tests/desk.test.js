// An agent's day at the desk: work begins, a written contact is taken and done, a break, and the end.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { launch, open } from './portal.js';
import { AGENT, define, FORMULA, MARKUP, openTask } from './scene.js';

let browser;
before(async () => {
  await define();
  browser = await launch();
});
after(() => browser?.close());

const AWAY = { type: 'about:blank', title: '', status: 503, detail: 'agent-state does not answer now', reason: '' };

test('an agent takes a task, finishes it, has a break and ends work', async () => {
  const { page, troubles, context } = await open(browser, { at: `/desk?agent=${AGENT}` });
  const state = (text) => page.getByRole('heading', { level: 1, name: text }).waitFor();
  const press = (name) => page.getByRole('button', { name, exact: true }).click();
  await state(/signed out/);
  await press('Start work');
  await state(/away/);

  // What is pressed while a service is away waits, and arrives once it is back.
  await page.route(/:goReady/, (route) =>
    route.fulfill({ status: 503, contentType: 'application/problem+json', body: JSON.stringify(AWAY) }),
  );
  await press('Take contacts');
  await page.getByText(/Not sent yet: Take contacts.*agent-state does not answer now/).waitFor();
  await page.unrouteAll();
  await page.getByRole('button', { name: 'Take a break' }).waitFor();

  await openTask();
  const work = page.getByRole('region', { name: MARKUP });
  await work.getByText(`${FORMULA}, task`).waitFor();
  await work.getByRole('button', { name: 'Take', exact: true }).click();
  await work.getByRole('button', { name: 'Done' }).click();
  await page.getByText('Nobody needs you now.').waitFor();

  await press('Take a break');
  await page.getByLabel('Kind of break').fill('lunch');
  await page.getByRole('dialog').getByRole('button', { name: 'Take a break' }).click();
  await state(/lunch/);
  await press('End work');
  await state(/signed out/);
  assert.deepEqual(troubles, []);
  await context.close();
});

test('an agent calls a customer for one of its queues, and reads why a number is refused', async () => {
  const { page, troubles, context } = await open(browser, { at: '/desk?agent=agt_anna' });
  // Anna is at work already in a demo whose calls keep coming.
  const work = page.getByRole('button', { name: /^(Start|End) work$/ });
  const signedOut = (await work.textContent()) === 'Start work';
  if (signedOut) await work.click();
  await page.getByRole('button', { name: 'Call a customer' }).click();
  const dialog = page.getByRole('dialog');
  const call = async (number) => {
    await dialog.locator('[name=number]').fill(number);
    await dialog.getByRole('button', { name: 'Call a customer' }).click();
  };
  await dialog.getByLabel('For the queue').selectOption('que_aurora-changes');
  await call('+49 900 1234567');
  await dialog.getByText(/no rule of operator.agents_may_call/).waitFor();
  const answer = page.waitForResponse(/:call$/);
  await call('+49 30 23125 777');
  assert.match((await (await answer).json()).contactId, /^ctc_/);
  await dialog.waitFor({ state: 'hidden' });
  if (signedOut) await Promise.all([page.waitForResponse(/:signOut$/), work.click()]);
  assert.deepEqual(troubles, []);
  await context.close();
});
