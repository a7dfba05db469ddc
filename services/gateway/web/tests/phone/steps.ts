/** An agent and a visitor whose microphones play tones. */

import type { Page } from '@playwright/test';

import type { Cluster } from '../support/cluster';
import { expect, type SignIn } from '../support/fixtures';
import { VERA } from '../support/scene';

export const FLOW = 'flw_portal-h2';
export const [AGENT_HZ, VISITOR_HZ] = [440, 700];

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

export const hears = (page: Page, hz: number) => expect.poll(() => page.evaluate(strongestHz)).toBe(hz);
export const phoneOf = (page: Page) => page.getByRole('region', { name: 'Browser phone' });
export const press = (page: Page, name: string) => phoneOf(page).getByRole('button', { name, exact: true }).click();
/** At the desk the call's controls are in the page, and the header does not repeat them. */
export const control = (page: Page, name: string) => page.getByRole('main').getByRole('button', { name, exact: true });
const playing = (hz: number) => ({ prepare: (page: Page) => page.context().addInitScript(probe, hz) });

/** Opens the desk of a person, and switches the phone on. */
export async function withPhone(signIn: SignIn, login: string, hz: number): Promise<Page> {
  const page = await signIn({ login }, '/desk', playing(hz));
  await press(page, 'Use this browser');
  await expect(phoneOf(page)).toContainText('Ready in this tab');
  return page;
}

/** Gives the flow of the refunds queue a call button, and its calls to Vera. */
export async function addCallButton(cluster: Cluster): Promise<void> {
  const flow = `id: ${FLOW}, call_button: { origins: ['https://shop.example'] },`;
  const queue = 'required_skills: [skl_portal-h1]';
  await cluster.apply(
    cluster.document.replace(`id: ${FLOW},`, flow).replace('required_skills: [skl_portal-h2]', queue),
  );
}

/** Vera is ready for the calls of the refunds queue, whose flow has a call button. */
export async function seatVera(cluster: Cluster, signIn: SignIn): Promise<Page> {
  await addCallButton(cluster);
  await cluster.post('/v1/agents/{agent_id}:signIn', { agent_id: VERA.id });
  const page = await withPhone(signIn, VERA.login, AGENT_HZ);
  await cluster.post('/v1/agents/{agent_id}:goReady', { agent_id: VERA.id });
  return page;
}

export async function visit(signIn: SignIn): Promise<Page> {
  const visitor = await signIn(null, `/call/${FLOW}`, playing(VISITOR_HZ));
  await visitor.getByRole('button', { name: 'Call', exact: true }).click();
  return visitor;
}
