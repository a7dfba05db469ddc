/** The browser phone in Chromium. Faults of the network and of nodes are in services/media/tests/it/signalling/browser_phone.rs. */

import { AGENT_HZ, control, FLOW, hears, phoneOf, press, seatVera, visit, VISITOR_HZ, withPhone } from './phone/steps';
import { expectAccessible } from './support/axe';
import { expect, test } from './support/fixtures';
import { LAPTOP, layoutFaults } from './support/layout';
import { railOf } from './support/navigation';
import { OLGA, REFUNDS, VERA } from './support/scene';

test('a visitor and an agent hear each other, through a reload, a second tab and an unplugged headset', async ({
  cluster,
  signIn,
}) => {
  const agent = await seatVera(cluster, signIn);
  const visitor = await visit(signIn);
  await control(agent, 'Answer').click();
  await hears(agent, VISITOR_HZ);
  await hears(visitor, AGENT_HZ);
  await expectAccessible(visitor);
  const { contactId } = await cluster.slot(VERA.id, 'TALKING');

  await control(agent, 'Mute').click();
  await hears(visitor, 0);
  await agent.reload();
  await hears(agent, VISITOR_HZ);
  await expect(control(agent, 'Mute')).toHaveAttribute('aria-pressed', 'true');
  await control(agent, 'Mute').click();
  await hears(visitor, AGENT_HZ);

  const tab = await agent.context().newPage();
  await tab.goto('/desk');
  await expect(phoneOf(tab)).toContainText('The phone is in another tab');
  expect(await tab.evaluate('probe.microphones.length')).toBe(0);
  await press(tab, 'Use it here');
  await expect(phoneOf(agent)).toContainText('The phone is in another tab');
  await hears(tab, VISITOR_HZ);

  await tab.evaluate("probe.microphones[0].stop(), probe.microphones[0].dispatchEvent(new Event('ended'))");
  await expect(phoneOf(tab)).toContainText('Your microphone was unplugged');
  await expect.poll(() => tab.evaluate('probe.connections.at(-1).getSenders()[0].track?.readyState')).toBe('live');
  await hears(visitor, AGENT_HZ);
  expect((await cluster.slot(VERA.id, 'TALKING')).contactId).toBe(contactId);
  await control(tab, 'Hang up').click();
  await expect(visitor.getByRole('status')).toContainText('The call has ended');
});

test('an agent who answers in a pause of the cluster gets the call, and it outlasts another pause', async ({
  cluster,
  signIn,
}) => {
  const agent = await seatVera(cluster, signIn);
  const visitor = await visit(signIn);
  await expect(control(agent, 'Answer')).toBeEnabled();
  await cluster.pause(() => control(agent, 'Answer').click());
  await hears(agent, VISITOR_HZ);
  const { contactId } = await cluster.slot(VERA.id, 'TALKING');

  await cluster.pause(() => hears(agent, 0));
  await hears(agent, VISITOR_HZ);
  await hears(visitor, AGENT_HZ);
  expect((await cluster.slot(VERA.id, 'TALKING')).contactId).toBe(contactId);
});

test('a page takes the phone when the page before it releases its lock late', async ({ cluster, signIn }) => {
  const old = await seatVera(cluster, signIn);
  const next = await old.context().newPage();
  await next.goto('/desk');
  await expect(phoneOf(next)).toContainText('The phone is in another tab');
  await old.close();
  await expect(phoneOf(next)).toContainText('Ready in this tab');
});

test('a call rings, is answered and ends while no gateway answers', async ({ cluster, signIn, phones }) => {
  const agent = await seatVera(cluster, signIn);
  await agent.route('**/v1/**', (route) => route.abort());
  const caller = await phones.dial(REFUNDS.number);
  await press(agent, 'Answer');
  await cluster.slot(VERA.id, 'TALKING');
  await press(agent, 'Hang up');
  await expect.poll(() => caller.inCall).toBe(false);
});

test('away from the desk the header answers, mutes and hangs up, and at the desk it repeats nothing', async ({
  cluster,
  signIn,
}) => {
  const agent = await seatVera(cluster, signIn);
  await agent.setViewportSize(LAPTOP);
  const myDay = railOf(agent).getByRole('link', { name: 'My day' });
  await myDay.click();
  const visitor = await visit(signIn);
  const header = agent.getByRole('banner');
  await header.getByRole('button', { name: 'Answer' }).click();
  await hears(visitor, AGENT_HZ);
  await header.getByRole('button', { name: 'Mute' }).click();
  await hears(visitor, 0);
  expect(await layoutFaults(agent)).toEqual([]);
  await expectAccessible(agent);
  await header.getByRole('link', { name: 'Back to the desk' }).click();
  await expect(control(agent, 'Mute')).toHaveAttribute('aria-pressed', 'true');
  await expect(header.getByRole('button')).toHaveText(['Settings']);
  await myDay.click();
  await agent.locator('[popovertarget="account"]').click();
  for (const name of ['Sign out', 'Sign out, stay on shift'])
    await agent.getByRole('button', { name, exact: true }).click();
  await expect(agent.getByText('Finish the call first.')).toBeVisible();
  await agent.route('**/*:hangUp', (route) => route.abort());
  await header.getByRole('button', { name: 'Hang up' }).click();
  await expect(visitor.getByRole('status')).toContainText('The call has ended');
});

test('the microphone test comes back from the node, and after sleep the phone waits for its person', async ({
  cluster,
  signIn,
}) => {
  const agent = await seatVera(cluster, signIn);
  await press(agent, 'Settings');
  await expectAccessible(agent);
  await agent.getByRole('button', { name: 'Test the microphone' }).click();
  await hears(agent, AGENT_HZ);
  await agent.getByRole('button', { name: 'Done' }).click();

  const reachable = async () => (await cluster.agent(VERA.id)).reachable;
  const debug = await agent.context().newCDPSession(agent);
  await debug.send('Debugger.enable');
  await debug.send('Debugger.pause');
  await expect.poll(reachable).toBe(false);
  await debug.send('Debugger.disable');
  await expect(phoneOf(agent)).toContainText('Paused while the computer slept');
  expect(await reachable()).toBe(false);
  await press(agent, 'I am back');
  await expect.poll(reachable).toBe(true);
});

test.describe('with Opus', () => {
  test.use({ settings: ['media.webrtc.codec=opus'] });

  test('a supervisor listens in the browser, which answers by itself', async ({ cluster, signIn }) => {
    const agent = await seatVera(cluster, signIn);
    await visit(signIn);
    await control(agent, 'Answer').click();
    await control(agent, 'Mute').click();
    await hears(agent, VISITOR_HZ);
    const supervisor = await withPhone(signIn, OLGA.login, 1000);
    const { contactId } = await cluster.slot(VERA.id, 'TALKING');
    await cluster.post('/v1/contacts/{contact_id}:listen', { contact_id: contactId, agentId: OLGA.id });
    await hears(supervisor, VISITOR_HZ);
    expect(await agent.evaluate('probe.connections.at(-1).remoteDescription.sdp')).toContain('opus/48000');
  });
});

test('only the origins of a button may frame its page, and a flow without one cannot be called', async ({
  cluster,
}) => {
  await cluster.apply(
    cluster.document.replace(`id: ${FLOW},`, `id: ${FLOW}, call_button: { origins: ['https://shop.example'] },`),
  );
  const ancestors = async (path: string) =>
    /frame-ancestors (.*)/.exec((await fetch(cluster.http + path)).headers.get('content-security-policy') ?? '')?.[1];
  await expect.poll(() => ancestors(`/call/${FLOW}`)).toBe('https://shop.example');
  expect([await ancestors('/call/flw_portal-h1'), await ancestors('/')]).toEqual(["'none'", "'none'"]);
  const offer = async (flow: string, body: string) => {
    const headers = { 'content-type': 'application/json' };
    return (await fetch(`${cluster.http}/call/${flow}/button`, { method: 'POST', headers, body })).status;
  };
  expect([await offer('flw_portal-h1', '{"offer":"v=0"}'), await offer(FLOW, '[')]).toEqual([404, 400]);
});
