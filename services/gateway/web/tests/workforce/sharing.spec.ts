// Overflow to a client's own centre and lent agents, with real calls.
import { expect, test } from '../support/fixtures';
import { HELIO, HOSTILE, MARKUP, SUPPORT, TASKS, today, VERA } from '../support/scene';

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

test('the last available agent of a lender is not lent', async ({ cluster, phones, signIn }) => {
  const lending = (keepFree: number) => `name: Helio Mobile\n    lending: { keep_free: ${keepFree} }`;
  await cluster.apply(
    cluster.document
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
});
