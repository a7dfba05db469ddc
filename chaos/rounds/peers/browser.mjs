// An agent's desk in Chromium with the browser phone: node browser.mjs SIGN-IN-URL TONE-HZ
// It reads the commands and writes the events of softphone.py. PORTAL_DIST names a build to use in place of the gateway's portal.
import { execFileSync } from 'node:child_process';
import { createRequire } from 'node:module';
import path from 'node:path';
import { createInterface } from 'node:readline';

const { chromium } = createRequire(new URL('../../../services/gateway/web/', import.meta.url))('@playwright/test');
const [url, toneHz] = process.argv.slice(2);
const report = (event, fields) => console.log(JSON.stringify({ event, at_ms: Date.now(), ...fields }));

/** Runs in the page: plays a tone as the microphone, answers calls, and reports the phone's state and the tone that it hears. */
function probe(hz) {
  let [connection, heardTrack, source, analyser] = [];
  window.RTCPeerConnection = class extends RTCPeerConnection {
    constructor(configuration) {
      super(configuration);
      connection = this;
    }
  };
  const capture = navigator.mediaDevices.getUserMedia.bind(navigator.mediaDevices);
  navigator.mediaDevices.getUserMedia = async () => {
    // The real capture stays open, because it is what allows the page to play. Its processing would only cost time.
    await capture({ audio: { echoCancellation: false, noiseSuppression: false, autoGainControl: false } });
    const context = new AudioContext({ latencyHint: 'playback' });
    const [tone, output] = [new OscillatorNode(context, { frequency: hz }), context.createMediaStreamDestination()];
    tone.connect(new GainNode(context, { gain: 0.3 })).connect(output);
    tone.start();
    analyser = new AnalyserNode(context, { fftSize: 4096, smoothingTimeConstant: 0 });
    return output.stream;
  };

  let inCall = false;
  setInterval(() => {
    [...document.querySelectorAll('button.main')].find((it) => it.textContent.startsWith('Answer'))?.click();
    // The desk's buttons show what the gateway knows. This line shows the state of the phone itself.
    const status = document.querySelector('[aria-label="Browser phone"] p')?.textContent ?? '';
    if (status.startsWith(inCall ? 'Ready in this tab' : 'In a call')) window.report((inCall = !inCall) ? 'connected' : 'ended');
    // The desk wants a second click if the first one is not from a mouse.
    window.hangingUp &&= inCall;
    if (window.hangingUp) document.querySelector('button.hang-up')?.click();
    const track = connection?.getReceivers()[0]?.track;
    if (!track || !analyser) return;
    if (track !== heardTrack) {
      source?.disconnect();
      [heardTrack, source] = [track, analyser.context.createMediaStreamSource(new MediaStream([track]))];
      source.connect(analyser);
    }
    const levels = new Float32Array(analyser.frequencyBinCount);
    analyser.getFloatFrequencyData(levels);
    const peak = Math.max(...levels);
    const heardHz = (levels.indexOf(peak) * analyser.context.sampleRate) / analyser.fftSize;
    if (peak > -40) window.report('tone', { hz: Math.round(heardHz / 50) * 50 });
  }, 250);
}

const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM ?? execFileSync('which', ['chromium'], { encoding: 'utf8' }).trim(),
  args: [
    '--disable-gpu',
    '--use-fake-device-for-media-stream',
    '--use-fake-ui-for-media-stream',
    // The round's network has no other interface.
    '--allow-loopback-in-peer-connection',
  ],
});
const page = await browser.newPage({ locale: 'en-GB', reducedMotion: 'reduce', viewport: { width: 800, height: 600 } });
if (process.env.PORTAL_DIST) {
  await page.route(/\/(desk$|assets\/)/, (route) => {
    const { pathname } = new URL(route.request().url());
    return route.fulfill({ path: path.join(process.env.PORTAL_DIST, pathname === '/desk' ? 'index.html' : pathname) });
  });
}
await page.exposeFunction('report', report);
await page.addInitScript(probe, Number(toneHz));
await page.goto(url);
const phone = page.getByRole('region', { name: 'Browser phone' });
await phone.getByRole('button', { name: 'Use this browser' }).click();
await phone.getByText('Ready in this tab').waitFor();
// Painting without a GPU costs more than the call.
await page.evaluate(() => (document.body.style.display = 'none'));
report('registered');
for await (const command of createInterface({ input: process.stdin })) {
  if (command === 'hang-up') await page.evaluate(() => (window.hangingUp = true));
}
await browser.close();
