// A privacy officer finds a person whose number another customer shares, chooses, closes what is open, and erases.
import { expectAccessible } from '../support/axe';
import { submit } from '../support/dialog';
import { expect, test } from '../support/fixtures';
import { CHATS, HELIO, MARKUP, SUPPORT } from '../support/scene';
import { until } from '../support/until';

test('the officer sees whose each joined address is, and the erasure takes only the ticked ones @short', async ({
  cluster,
  signIn,
}) => {
  const inbox = `    inboxes: [{ id: inb_app, name: App, queue: ${CHATS.id}, api: { files: true } }]
    campaigns: [{ id: cpg_a, queue: ${SUPPORT.id}, purpose: sales, mode: preview, caller_id: '${SUPPORT.number}' }]
    flows:\n`;
  await cluster.apply(
    cluster.document
      .replace('    flows:\n', inbox)
      .replace('operator:\n', 'operator:\n  rule_sets: [{ id: rul_any }]\n'),
  );
  const write = (address: string, name: string, text: string) =>
    until('the inbox takes a message', () =>
      cluster.post('/v1/companies/{company_id}/inboxes/{inbox_id}/messages', {
        company_id: HELIO,
        inbox_id: 'inb_app',
        externalId: address,
        address,
        name,
        text,
      }),
    );
  const [home, mobile] = ['+493023125111', '+491713920001'];
  const leads = [
    { values: { id: '1', phone: mobile, phone2: home, email: 'ute@home.example' } },
    { values: { id: '2', phone: home, email: 'olaf@home.example' } },
  ];
  await until('the dialler takes the leads', () =>
    cluster.request('POST', `/v1/companies/${HELIO}/campaigns/cpg_a/leads`, { leads }),
  );
  await write('ute@home.example', 'Ute', 'My order');
  const his = await write('olaf@home.example', 'Olaf', MARKUP);
  await until(
    'reporting has both',
    async () => (await cluster.get('/v1/companies/{company_id}/contacts', { company_id: HELIO })).contacts.length === 2,
  );

  const page = await signIn('administrator', `/setup/privacy?client=${HELIO}`);
  await page.getByLabel('Phone number, e-mail address or contact ID').fill('Ute <ute@home.example>');
  await page.getByRole('button', { name: 'Find' }).click();
  const joined = page.getByRole('table', { name: 'Joined addresses' });
  await expect(joined.getByRole('row', { name: /^olaf@home.example/ })).toContainText(`Olaf${MARKUP}`);
  await joined.getByRole('checkbox', { name: /^\+49 ?171/ }).click();
  await expect(joined.getByRole('checkbox', { name: /^\+49 ?171/ })).toBeChecked();
  await expectAccessible(page);

  await page.getByRole('button', { name: /^Close/ }).click();
  await submit(page, 'Close');
  await until('reporting has the end', async () => {
    const found = await cluster.post('/v1/companies/{company_id}/personal-data:find', {
      company_id: HELIO,
      address: 'ute@home.example',
    });
    return found.openContactIds.length === 0;
  });
  await page.getByRole('button', { name: /^Erase.*ute@/ }).click();
  await expect(page.getByRole('dialog')).toContainText(/These stay: .*olaf@home.example/);
  await submit(page, 'Erase');
  await expect(page.getByText(`Conversations: 1. Not erased: ${home} and olaf@home.example`)).toBeVisible();
  const thread = await cluster.get('/v1/companies/{company_id}/threads/{thread_id}', {
    company_id: HELIO,
    thread_id: his.threadId,
  });
  expect(thread.messages[0]?.content?.text).toBe(MARKUP);
});
