// A client approves a script and judges its trial, and an agent passes the client's exam.
import { expectAccessible } from './support/axe';
import { submit } from './support/dialog';
import { expect, test } from './support/fixtures';
import { HELIO, MIRA, today } from './support/scene';

const VIEW = { width: 390, colorScheme: 'light' } as const;

test('a manager approves a script and decides the trial, and an agent passes the exam @short', async ({
  cluster,
  signIn,
}) => {
  const keys = `name: Helio Mobile
    approvals: [scripts]
    trial: { id: trl_first, from: ${today()}, to: ${today()} }
    exam: { id: exm_helio, title: Tariffs, questions: [{ text: Which is free, right: [Roaming], wrong: [Data] }] }`;
  await cluster.apply(cluster.document.replace('name: Helio Mobile', keys));
  await cluster.apply(cluster.document.replace('**customer number**', '**contract number**'));

  const page = await signIn('manager');
  await page.getByRole('link', { name: '1 change waits for approval' }).click();
  await expect(page.locator('del')).toHaveText('customer');
  await expect(page.locator('ins')).toHaveText('contract');
  await page.getByRole('button', { name: 'Approve: Scripts' }).click();
  await submit(page, 'Approve');
  await expect(page.locator('h1')).toHaveText('No change waits for approval');
  expect(await cluster.run('get')).toContain('contract number');

  await page.getByRole('link', { name: 'Trial' }).click();
  await page.getByRole('button', { name: 'Raise a defect' }).click();
  await page.getByLabel('Severity').selectOption('Blocking');
  await submit(page, 'Raise a defect', { 'What is wrong': 'Old prices' });
  await expect(page.locator('h1')).toHaveText('1 of 2 exit criteria are met');
  await expect(page.getByRole('main')).toContainText('· Ines ·');
  await page.getByRole('button', { name: 'Close: Old prices' }).click();
  await submit(page, 'Close');
  await page.getByRole('button', { name: 'Go live' }).click();
  await submit(page, 'Go live');
  await expect(page.getByRole('heading', { name: /The service goes on \(Ines,/ })).toBeVisible();

  const agent = await signIn('agent', '/exams');
  await agent.getByRole('button', { name: 'Begin the exam' }).click();
  await agent.getByLabel('Roaming').check();
  await expectAccessible(agent, VIEW);
  await agent.getByRole('button', { name: 'Submit the answers' }).click();
  await expect(agent.getByText(/You are certified until/)).toBeVisible();
  const supervisor = await signIn('supervisor', `/${HELIO}/agreement/certifications`);
  await expect(supervisor.locator('h1')).toHaveText('1 agent is certified');
  await cluster.post('/v1/companies/{company_id}/certifications/{agent_id}:grant', {
    company_id: HELIO,
    agent_id: MIRA.id,
    author: 'olga',
  });
  await supervisor.reload();
  await expect(supervisor.getByRole('row', { name: /Mira Lindt/ })).toContainText('Olga Petrova');
});

test('the history names the person who approved or overrode a change', async ({ cluster, signIn }) => {
  await cluster.apply(cluster.document.replace('name: Helio Mobile', 'name: Helio Mobile\n    approvals: [scripts]'));
  for (const [role, title, fields] of [
    ['manager', 'Approve', {}],
    ['administrator', 'Override', { Reason: 'Urgent' }],
  ] as const) {
    await cluster.apply(cluster.document.replace('customer number', `customer number, ${role}`));
    const page = await signIn(role, `/${HELIO}/agreement/approvals`);
    await page.getByRole('button', { name: `${title}: Scripts` }).click();
    await submit(page, title, fields);
  }
  const comment = 'Proposal prp_1, approved by ines';
  const json = JSON.stringify({ id: 'skl_new', name: 'New' });
  const edits = [{ kind: 'skill', key: 'skl_new', change: 'CHANGE_KIND_ADDED' as const, json }];
  await cluster.post('/v1/directory/changes:apply', { edits, comment });
  const page = await signIn('administrator', '/setup/revisions');
  await expect(page.locator('td b')).toHaveText([`${comment}:`]);
  await expect(page.locator('td div')).toHaveText(['Applied without approval by Ada', 'Approved by Ines']);
});
