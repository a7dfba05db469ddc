/** The system's Firefox, driven over WebDriver BiDi. It runs beside the cluster, whose namespace has an address that is not loopback. */

import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';

import type { Browser } from '@playwright/test';
// Later versions need `emulation.setMediaFeaturesOverride`, which Firefox ESR 153 lacks.
import { firefox } from 'playwright-core-1.64';

import { onPath } from '../support/chromium';
import { expect } from '../support/fixtures';
import { VERA } from '../support/scene';
import { until } from '../support/until';
import { test as base, kill, MEDIA_IP } from './network';
import { addCallButton, AGENT_HZ, control, hears, phoneOf, press, seatVera, visit, VISITOR_HZ } from './steps';

const test = base.extend({
  browser: async ({ network }, provide) => {
    // Without an output device Firefox runs no AudioContext, so the tones need a sound server.
    const socket = path.join(network.dir, 'pulse.socket');
    const modules = ['module-null-sink norewinds=1', `module-native-protocol-unix auth-anonymous=1 socket=${socket}`];
    const pulse = spawn('pulseaudio', ['-n', '--exit-idle-time=600', ...modules.map((it) => `--load=${it}`)], {
      env: { PATH: process.env.PATH, HOME: network.dir, XDG_RUNTIME_DIR: network.dir },
      stdio: 'ignore',
    });
    await until('PulseAudio listens', async () => existsSync(socket));
    const browser = await firefox.launch({
      channel: 'moz-firefox',
      executablePath: onPath('firefox-esr', 'firefox'),
      env: { ...process.env, HOME: network.dir, PULSE_SERVER: `unix:${socket}` },
      firefoxUserPrefs: { 'media.navigator.streams.fake': true, 'media.navigator.permission.disabled': true },
    });
    await provide(browser as unknown as Browser);
    await browser.close();
    await kill(pulse);
  },
});

test('with a node on loopback, the phone and the call button say why they cannot connect', async ({
  cluster,
  signIn,
}) => {
  await addCallButton(cluster);
  const agent = await signIn({ login: VERA.login }, '/desk');
  await press(agent, 'Use this browser');
  await expect(phoneOf(agent)).toContainText('cannot reach audio on loopback');
  await expect((await visit(signIn)).getByRole('status')).toContainText('on a loopback address');
});

test.describe('with a node on the network', () => {
  test.use({ settings: [`media.webrtc.listen=${MEDIA_IP}:7600`] });

  test('an agent and a visitor hear each other', async ({ cluster, signIn }) => {
    const agent = await seatVera(cluster, signIn);
    const visitor = await visit(signIn);
    await control(agent, 'Answer').click();
    await hears(agent, VISITOR_HZ);
    await hears(visitor, AGENT_HZ);
    await control(agent, 'Hang up').click();
    await expect(visitor.getByRole('status')).toContainText('The call has ended');
  });
});
