// Overflow to a client's own centre and lent agents, with real calls.
import { parseDate } from '@internationalized/date';

import { expect, test } from '../support/fixtures';
import { HELIO, HOSTILE, MARKUP, SUPPORT, TASKS, today, VERA } from '../support/scene';
import { until } from '../support/until';
import { answerCall, chargedLines, contract, withPrices } from './charges';

test('a call overflows to the client’s centre, and is charged by a price of its own @short', async ({
  cluster,
  phones,
  signIn,
}) => {
  const centre = "client_centre: { direction: to_client, number: '+493023125777', expected_wait_max: 1m }";
  await cluster.apply(
    cluster.document
      .replace('name: Technical support', `$&\n        ${centre}`)
      .replace(
        '        prices:\n',
        '$&          - { name: handed over, measure: overflow_calls, price: 0.25 EUR each }\n',
      )
      .replace(/version: 1\s+effective_from: .*/, 'version: 2'),
  );
  const page = await signIn('administrator', `/setup/queues?id=${SUPPORT.id}`);
  await page.getByText('Client’s own centre', { exact: true }).click();
  await expect(page.getByLabel('Overflow goes')).toHaveValue('to_client');

  const caller = await phones.dial(SUPPORT.number);
  await expect.poll(() => phones.carrier.inCall).toBe(true);
  // The carrier has sent its answer. A hang-up that media reads first would end a call that was never handed over.
  await expect.poll(() => cluster.run('tail', 'contacts')).toContain('connected with an external number');
  await caller.hangUp();
  await page.goto(`/${HELIO}/invoices/${today().slice(0, 7)}`);
  await expect(page.getByRole('link', { name: /^Handed over/ })).toContainText('€0.25');
});

test('overflow from a client is a contact in its season, and the centre’s call outside it @short', async ({
  cluster,
  phones,
  signIn,
}) => {
  const priced = withPrices(cluster.document, [
    '{ name: answered, measure: contacts, price: 2.40 EUR each }',
    '{ name: handed back, measure: overflow_calls, price: 0.25 EUR each }',
  ]);
  /** The days count from today. The queue's new name shows when the router has the season. */
  const applySeason = async (name: string, first: number, last: number) => {
    const day = (days: number) => parseDate(today()).add({ days });
    const centre = `{ direction: from_client, number: '+493023125777', first_day: ${day(first)}, last_day: ${day(last)} }`;
    await cluster.apply(priced.replace('name: Technical support', `name: ${name}\n        client_centre: ${centre}`));
    await until('the router has the season', async () =>
      (await cluster.get('/v1/queues')).queues.some((it) => it.name === name),
    );
  };
  await applySeason('Peak season', -2, 2);
  await phones.seat(VERA);

  await test.step('in the season an agent answers', async () => {
    await answerCall(cluster, phones);
    await expect.poll(() => chargedLines(cluster, HELIO)).toEqual({ answered: '2400000' });
  });

  await test.step('after it the centre does, although the agent is available', async () => {
    await applySeason('Past season', -4, -2);
    await expect.poll(async () => (await cluster.agent(VERA.id)).slots).toEqual([]);
    const caller = await phones.dial(SUPPORT.number);
    await expect.poll(() => cluster.run('tail', 'contacts')).toContain('connected with an external number');
    expect(phones.carrier.inCall).toBe(true);
    await caller.hangUp();
    await expect.poll(() => chargedLines(cluster, HELIO)).toEqual({ answered: '2400000', 'handed back': '250000' });
  });

  const page = await signIn('manager', `/${HELIO}/invoices/${today().slice(0, 7)}`);
  await expect(page.getByRole('link', { name: /^Answered/ })).toContainText('€2.40');
  await expect(page.getByRole('link', { name: /^Handed back/ })).toContainText('€0.25');
});

test('a lender’s last available agent is not lent, and a lent contact is on the borrower’s invoice', async ({
  cluster,
  phones,
  signIn,
}) => {
  const lending = (keepFree: number) => `name: Helio Mobile\n    lending: { keep_free: ${keepFree} }`;
  await cluster.apply(
    withPrices(cluster.document, ['{ name: answered, measure: contacts, price: 2.40 EUR each }'])
      .replace(`name: '${MARKUP}'`, `$&\n    contracts: [${contract('ctr_borrower', 'tasks', '1.10')}]`)
      .replace('name: Helio Mobile', lending(1))
      .replace(
        '    skills: [skl_portal-h1]\n    channels: [',
        `    team_company: ${HELIO}\n    skills: [skl_portal-h1, skl_portal]\n    channels: [{ channel: task }, `,
      ),
  );
  await phones.seat(VERA);
  const contact = await cluster.openContact(HOSTILE, TASKS.id, MARKUP);
  const page = await signIn('administrator', `/queues/${TASKS.id}?contact=${contact}`);
  await expect(page.getByText('cannot lend them now').first()).toBeVisible();
  await cluster.apply(cluster.document.replace(lending(1), lending(0)));
  await expect.poll(async () => JSON.stringify(await cluster.agent(VERA.id))).toContain(contact);

  await cluster.slot(VERA.id, 'RESERVED');
  const ids = { contact_id: contact, agentId: VERA.id };
  await until('Vera has the task', () => cluster.post('/v1/contacts/{contact_id}:take', ids));
  await cluster.slot(VERA.id, 'TALKING');
  await cluster.post('/v1/contacts/{contact_id}:complete', ids);
  await expect.poll(() => chargedLines(cluster, HOSTILE)).toEqual({ tasks: '1100000' });
  await page.goto(`/${HOSTILE}/invoices/${today().slice(0, 7)}`);
  await expect(page.getByRole('link', { name: /^Tasks/ })).toContainText('€1.10');

  // A later call of the lender's own shows that its invoice is up to date.
  await answerCall(cluster, phones);
  await expect.poll(() => chargedLines(cluster, HELIO)).toEqual({ answered: '2400000' });
  const { items } = await cluster.get('/v1/companies/{company_id}/items', {
    company_id: HELIO,
    month: today().slice(0, 7),
  });
  expect(items).toHaveLength(1);
  expect(items[0]?.contactId).not.toBe(contact);
});
