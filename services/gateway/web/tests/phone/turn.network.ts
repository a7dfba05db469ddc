/** Chromium behind a firewall that lets out only the portal, and TLS to coturn's port 443. */

import type { Page } from '@playwright/test';

import { launchOptions } from '../support/chromium';
import { expect, type SignIn } from '../support/fixtures';
import { LAPTOP, layoutFaults } from '../support/layout';
import { REFUNDS, VERA } from '../support/scene';
import { test as base, MEDIA_IP, TURN_HOST, TURN_IP, TURN_SECRET } from './network';
import { AGENT_HZ, control, hears, phoneOf, press, seatVera, visit, VISITOR_HZ } from './steps';

const WITHOUT_TURN = [`media.webrtc.listen=${MEDIA_IP}:7600`];
const WITH_TURN = [
  ...WITHOUT_TURN,
  `media.webrtc.turn_urls=turns:${TURN_HOST}:443?transport=tcp`,
  `media.webrtc.turn_secret=${TURN_SECRET}`,
];

const test = base.extend({
  launchOptions: ({ network }, provide) =>
    provide({
      executablePath: network.atHome(launchOptions.executablePath!),
      args: [
        ...launchOptions.args!,
        // WebRTC looks the name up with a dot at its end.
        `--host-resolver-rules=MAP ${TURN_HOST}* ${TURN_IP}`,
        `--ignore-certificate-errors-spki-list=${network.publicKeyHash}`,
      ],
    }),
});
test.use({ settings: WITH_TURN });

const connectionOf = (page: Page) => page.locator('.phone-quality');

async function switchOn(signIn: SignIn): Promise<Page> {
  const page = await signIn({ login: VERA.login }, '/desk', { viewport: LAPTOP });
  await press(page, 'Use this browser');
  return page;
}

test('an agent and a visitor hear each other through coturn', async ({ cluster, network, signIn }) => {
  await network.startCoturn();
  const agent = await seatVera(cluster, signIn);
  const visitor = await visit(signIn);
  await control(agent, 'Answer').click();
  await hears(agent, VISITOR_HZ);
  await hears(visitor, AGENT_HZ);
  await expect(connectionOf(agent)).toContainText('TURN');
  await agent.setViewportSize(LAPTOP);
  expect(await layoutFaults(agent)).toEqual([]);

  await agent.reload();
  await hears(agent, VISITOR_HZ);
  await hears(visitor, AGENT_HZ);
});

test('a call goes on after coturn is killed and started again', async ({ cluster, network, phones, signIn }) => {
  await network.startCoturn();
  const agent = await seatVera(cluster, signIn);
  await phones.dial(REFUNDS.number);
  await control(agent, 'Answer').click();
  const { contactId } = await cluster.slot(VERA.id, 'TALKING');
  await network.killCoturn();
  await cluster.slot(VERA.id, 'ON_HOLD');
  await network.startCoturn();
  expect((await cluster.slot(VERA.id, 'TALKING')).contactId).toBe(contactId);
  await expect(connectionOf(agent)).toContainText('TURN');
});

test('a browser that reaches the node neither uses coturn nor needs it', async ({ cluster, network, signIn }) => {
  network.setFirewall('open');
  await network.startCoturn();
  const agent = await seatVera(cluster, signIn);
  const connectionCount = await agent.evaluate('probe.connections.length');
  await network.killCoturn();
  await visit(signIn);
  await control(agent, 'Answer').click();
  await hears(agent, VISITOR_HZ);
  await expect(connectionOf(agent)).toContainText(/loss$/);
  expect(await agent.evaluate('probe.connections.length')).toBe(connectionCount);
});

test('coturn relays only to an address that is allowed', async ({ network, signIn }) => {
  await network.startCoturn('198.51.100.9');
  const page = await switchOn(signIn);
  await expect(phoneOf(page)).toContainText('The network blocks the audio connection');
  await network.startCoturn(MEDIA_IP);
  await expect(phoneOf(page)).toContainText('Ready in this tab');
});

test.describe('with a node whose clock is 11 minutes slow', () => {
  test.use({ settings: [...WITH_TURN, 'process.clock_offset_ms=-660000'] });

  test('coturn refuses the expired credentials, and the phone says so', async ({ network, signIn }) => {
    await network.startCoturn();
    const page = await switchOn(signIn);
    await expect(phoneOf(page)).toContainText('The TURN server refuses this phone');
    expect(await layoutFaults(page)).toEqual([]);
  });
});

test.describe('without TURN', () => {
  test.use({ settings: WITHOUT_TURN });

  test('the firewall blocks the phone', async ({ network, signIn }) => {
    const page = await switchOn(signIn);
    await expect(phoneOf(page)).toContainText('The network blocks the audio connection');
    network.setFirewall('open');
    await expect(phoneOf(page)).toContainText('Ready in this tab');
  });
});
