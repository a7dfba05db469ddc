// An agent takes an order with a script, and the client finds the answers and the call's transcript.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import { expectAccessible } from './support/axe';
import { expect, test as base } from './support/fixtures';
import { documentOf, HELIO, SUPPORT, VERA } from './support/scene';
import { until } from './support/until';

const SCRIPT = `    speech:
      transcribe: true
      phrases: [{ name: Greeting, texts: [welcome to Helio] }]
    scripts:
      - id: scr_order
        title: Order
        pages:
          - name: offer
            text: This is {{agent}} of {{company}}.
            fields: [{ name: wanted, label: Wants SIM cards, kind: yes_no, required: true }]
            branches: [{ field: wanted, is: [no], to: end }]
            next: order
          - name: order
            fields:
              - { name: cards, label: Cards, kind: integer, at_most: 5, required: true }
              - { name: city, label: City }
`;

/** The cluster has a speech-to-text server that always hears the same, and is at its rate limit until `speech` says otherwise. */
const test = base.extend<{ speech: { limited: boolean } }>({
  // oxlint-disable-next-line no-empty-pattern -- Playwright reads a fixture's needs from this pattern
  speech: async ({}, provide) => provide({ limited: true }),
  settings: async ({ speech }, provide) => {
    const text = 'SIM cards for Lisbon, on 4111 1111 1111 1111';
    const server = createServer((request, response) =>
      request.resume().on('end', () => {
        if (speech.limited) response.writeHead(429, { 'retry-after': '1' });
        response.end(JSON.stringify({ text }));
      }),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    await provide([`quality.speech.url=http://127.0.0.1:${port}/v1/audio/transcriptions`]);
    server.close();
  },
});

test('an order outlasts a reload, and the client finds it by the words of the call @short', async ({
  cluster,
  carrier,
  phones,
  signIn,
  speech,
}) => {
  await cluster.apply(documentOf('scene', carrier.address).replace('    scripts:\n', SCRIPT));
  await phones.seat(VERA);
  const vera = await signIn('agent');
  const caller = await phones.dial(SUPPORT.number);
  const { contactId: contact_id } = await cluster.slot(VERA.id, 'TALKING');
  const script = vera.getByRole('form', { name: 'Order' });
  const next = script.getByRole('button', { name: 'Next' });
  await expect(script.getByText(/^This is Vera.* of Helio Mobile\.$/)).toBeVisible();
  await next.click();
  await expect(script.getByText('An answer is required.')).toBeVisible();
  await script.getByRole('radio', { name: 'Yes' }).check();
  await next.click();
  await expect(script.getByLabel('Cards', { exact: true })).toBeFocused();
  await vera.keyboard.type('7');
  await vera.keyboard.press('Tab');
  await vera.keyboard.type('Lisbon\n');
  await expect(script.getByText('The most is 5.')).toBeVisible();
  await expectAccessible(vera);
  await script.getByLabel('Cards', { exact: true }).fill('2');
  await until('the draft is saved', async () => {
    const told = await cluster.get('/v1/companies/{company_id}/contacts/{contact_id}', {
      company_id: HELIO,
      contact_id,
    });
    return told.contact?.scriptAnswers[0]?.answers.some((it) => it.value === '2');
  });
  await vera.reload();
  await expect(script.getByLabel('City')).toHaveValue('Lisbon');
  await next.click();
  await expect(script.getByText('Completed')).toBeVisible();
  await caller.speak(600);
  await caller.hangUp();

  const client = await signIn('manager', `/${HELIO}/calls/${contact_id}`);
  const warning = client.getByText('This recording is not masked yet');
  await client.getByRole('button', { name: 'Listen', exact: true }).click();
  await expect(warning).toBeVisible();
  await expect(client.locator('audio[controls]')).toHaveJSProperty('autoplay', false);
  speech.limited = false;

  await until('the transcript is in the index', async () => {
    const found = await cluster.post('/v1/companies/{company_id}/transcripts:search', {
      company_id: HELIO,
      query: 'lisbon',
    });
    return found.hits.length > 0;
  });
  await client.goto(new URL('speech', client.url()).href);
  await client.getByRole('searchbox').fill('lisbon');
  await client.keyboard.press('Enter');
  await expect(client.locator('mark').first()).toHaveText('Lisbon');
  await expect(client.getByRole('row', { name: /Greeting/ })).toContainText('0 of 1');
  await expectAccessible(client);
  await client.getByRole('article').getByRole('link').click();
  await expect(client.getByRole('definition').filter({ hasText: 'Lisbon' })).toBeVisible();
  await client.getByRole('button', { name: 'Show transcript' }).click();
  await expect(client.getByText('SIM cards for Lisbon, on ****').first()).toBeVisible();
  await client.getByRole('button', { name: 'Listen', exact: true }).click();
  await expect(client.locator('audio')).toBeAttached();
  await expect(warning).toBeHidden();
  await expect(client.getByText(/did not say: Greeting/)).toBeVisible();
  await expectAccessible(client);
});
