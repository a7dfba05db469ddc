// A call shows the customer's card, and one history over all channels.
import type { Page } from '@playwright/test';

import { expectAccessible } from '../support/axe';
import { button } from '../support/campaign';
import { submit } from '../support/dialog';
import { expect, test } from '../support/fixtures';
import { fail } from '../support/outage';
import { HELIO, MIRA, REFUNDS, SUPPORT, VERA } from '../support/scene';
import { until } from '../support/until';
import { addInbox, write } from './steps';

const cardOf = (page: Page) => page.getByRole('region', { name: 'Customer', exact: true });
const [LINK, ADDRESS] = ['Link a number or address', 'Phone number or e-mail address'];

test('a linked caller has a name, a case and threads, also after a transfer @short', async ({
  cluster,
  signIn,
  phones,
}) => {
  await addInbox(cluster);
  await phones.seat(VERA);
  await phones.seat(MIRA);
  const { contactId: contact_id } = await write(cluster, 'Katrin Vogel', 'I was charged twice');
  await until('the offer', () => cluster.post('/v1/contacts/{contact_id}:take', { contact_id, agentId: VERA.id }));
  await cluster.post('/v1/agents/{agent_id}/contacts/{contact_id}/case', {
    agent_id: VERA.id,
    contact_id,
    title: 'Refund',
  });
  await cluster.closeContact(HELIO, contact_id);
  const vera = await signIn('agent', '/desk');
  await vera.getByText('Waiting for the next contact').waitFor();
  await phones.dial(SUPPORT.number);
  const { contactId } = await cluster.slot(VERA.id, 'TALKING');
  await expect(cardOf(vera)).toContainText('No earlier contacts.');
  const path = { agent_id: VERA.id, contact_id: contactId };
  const segment = async () =>
    (await cluster.get('/v1/agents/{agent_id}/contacts/{contact_id}', path)).contact?.agentSegments[0];
  await until('reporting knows of the answer', segment);

  await button(vera, LINK).click();
  for (const [typed, refusal] of Object.entries({
    katrin: 'its country code',
    'catrin@home.example': 'Check the spelling',
  })) {
    await vera.getByLabel(ADDRESS).fill(typed);
    await button(vera.getByRole('dialog'), LINK).click();
    await expect(vera.getByRole('dialog')).toContainText(refusal);
  }
  await submit(vera, LINK, { [ADDRESS]: 'Katrin@home.example' });
  await expect(cardOf(vera)).toContainText(
    /^Katrin Vogel.*Number\+49 1713920077Addresskatrin@home.exampleCase \d+Refund/,
  );
  await button(cardOf(vera), /charged twice/).click();
  await expect(vera.getByRole('region', { name: 'An earlier thread' })).toContainText('I was charged twice');
  await expectAccessible(vera);

  await cluster.post('/v1/contacts/{contact_id}:transfer', {
    contact_id: contactId,
    agentId: VERA.id,
    toQueueId: REFUNDS.id,
  });
  await until('reporting knows of the transfer', async () => (await segment())?.transferred);
  const mira = await signIn({ login: MIRA.login }, '/desk');
  await expect(cardOf(mira)).toContainText(/^Katrin Vogel.*Transferred byVera Schneider/);
  await vera.reload();
  await expect(cardOf(vera)).toContainText('Katrin Vogel');
  await expect(cardOf(vera)).not.toContainText('Transferred by');
  await button(vera, 'Unlink').click();
  await expect(cardOf(vera).getByRole('heading')).toHaveText('+49 1713920077');
});

test('without channels a call keeps its earlier calls, and says what is missing', async ({ signIn, phones }) => {
  await phones.seat(VERA);
  const page = await signIn('agent', '/desk');
  const finish = async () => {
    await page.getByLabel('Problem solved').check();
    await button(page, 'Hang up').click();
    await button(page, 'Finish wrap-up').click();
    await page.getByText('Waiting for the next contact').waitFor();
  };
  await phones.dial(SUPPORT.number, 'anonymous');
  await expect(cardOf(page)).toContainText('The call has no number');
  await finish();
  await phones.dial(SUPPORT.number);
  await finish();

  await fail(page, /\/timeline$/, 'channels');
  await phones.dial(SUPPORT.number);
  await expect(cardOf(page)).toContainText('The name, messages and cases are missing');
  await expect(cardOf(page).getByRole('listitem')).toHaveText([/^Problem solved/]);
  await page.unrouteAll();
  await button(page, LINK).waitFor();
  await expect(cardOf(page).getByRole('listitem')).toHaveText([/^Problem solved/]);
});
