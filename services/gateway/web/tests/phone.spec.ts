/** The browser phone in Chromium. Faults of the network and of nodes are in services/media/tests/it/signalling/browser_phone.rs. */

import type { Page } from '@playwright/test';

import { expectAccessible } from './support/axe';
import type { Cluster } from './support/cluster';
import { expect, test, type SignIn } from './support/fixtures';
import { LAPTOP, layoutFaults } from './support/layout';
import { railOf } from './support/navigation';
import { OLGA, REFUNDS, VERA } from './support/scene';

const FLOW = 'flw_portal-h2';
const [AGENT_HZ, VISITOR_HZ] = [440, 700];

interface Probe {
  connections: RTCPeerConnection[];
  microphones: MediaStreamTrack[];
}

/** Runs in the page: its microphone plays a tone, and its connections can be inspected. */
function probe(hz: number): void {
  // A new tab is blank at first.
  if (!navigator.mediaDevices) return;
  const found: Probe = { connections: [], microphones: [] };
  const Connection = RTCPeerConnection;
  const capture = navigator.mediaDevices.getUserMedia.bind(navigator.mediaDevices);
  Object.assign(window, {
    probe: found,
    RTCPeerConnection: class extends Connection {
      constructor(configuration?: RTCConfiguration) {
        super(configuration);
        found.connections.push(this);
      }
    },
  });
  navigator.mediaDevices.getUserMedia = async (constraints) => {
    // The real capture stays open, because it is what allows the page to play.
    await capture(constraints);
    const context = new AudioContext();
    const [tone, output] = [new OscillatorNode(context, { frequency: hz }), context.createMediaStreamDestination()];
    tone.connect(new GainNode(context, { gain: 0.3 })).connect(output);
    tone.start();
    found.microphones.push(...output.stream.getTracks());
    return output.stream;
  };
}

/** Runs in the page: the strongest frequency on its newest connection, to 20 Hz; 0 for silence. */
async function strongestHz(): Promise<number> {
  const track = (window as unknown as { probe: Probe }).probe.connections.at(-1)?.getReceivers()[0]?.track;
  if (!track) return 0;
  const context = new AudioContext();
  const analyser = new AnalyserNode(context, { fftSize: 8192, smoothingTimeConstant: 0 });
  context.createMediaStreamSource(new MediaStream([track])).connect(analyser);
  await new Promise((resolve) => setTimeout(resolve, 400));
  const levels = new Float32Array(analyser.frequencyBinCount);
  analyser.getFloatFrequencyData(levels);
  await context.close();
  const peak = Math.max(...levels);
  return peak < -50 ? 0 : Math.round((levels.indexOf(peak) * context.sampleRate) / analyser.fftSize / 20) * 20;
}

const hears = (page: Page, hz: number) => expect.poll(() => page.evaluate(strongestHz)).toBe(hz);
const phoneOf = (page: Page) => page.getByRole('region', { name: 'Browser phone' });
const press = (page: Page, name: string) => phoneOf(page).getByRole('button', { name, exact: true }).click();
/** At the desk the call's controls are in the page, and the header does not repeat them. */
const control = (page: Page, name: string) => page.getByRole('main').getByRole('button', { name, exact: true });
const playing = (hz: number) => ({ prepare: (page: Page) => page.context().addInitScript(probe, hz) });

/** Opens the desk of a person, and switches the phone on. */
async function withPhone(signIn: SignIn, login: string, hz: number): Promise<Page> {
  const page = await signIn({ login }, '/desk', playing(hz));
  await press(page, 'Use this browser');
  await expect(phoneOf(page)).toContainText('Ready in this tab');
  return page;
}

/** Vera is ready for the calls of the refunds queue, whose flow has a call button. */
async function seatVera(cluster: Cluster, signIn: SignIn): Promise<Page> {
  const flow = `id: ${FLOW}, call_button: { origins: ['https://shop.example'] },`;
  const queue = 'required_skills: [skl_portal-h1]';
  await cluster.apply(
    cluster.document.replace(`id: ${FLOW},`, flow).replace('required_skills: [skl_portal-h2]', queue),
  );
  await cluster.post('/v1/agents/{agent_id}:signIn', { agent_id: VERA.id });
  const page = await withPhone(signIn, VERA.login, AGENT_HZ);
  await cluster.post('/v1/agents/{agent_id}:goReady', { agent_id: VERA.id });
  return page;
}

async function visit(signIn: SignIn): Promise<Page> {
  const visitor = await signIn(null, `/call/${FLOW}`, playing(VISITOR_HZ));
  await visitor.getByRole('button', { name: 'Call', exact: true }).click();
  return visitor;
}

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
