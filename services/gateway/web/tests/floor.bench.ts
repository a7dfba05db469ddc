// `./dev bench floor`: the floor with 5,000 signed-in agents and 500 queues in a real cluster. One line of JSON a figure.
import { availableParallelism, cpus } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';

import type { Page } from '@playwright/test';

import type { Cluster } from './support/cluster';
import { expect, test } from './support/fixtures';
import {
  addLargeFloor,
  AGENT_COUNT,
  agentId,
  agentName,
  LARGE_SETTINGS,
  QUEUE_COUNT,
  seatLargeFloor,
} from './support/largeFloor';
import { HOSTILE, TASKS } from './support/scene';
import { until } from './support/until';

/** An agent has four changes per contact, and a contact every 200 s. A debug build needs a lower rate. */
const CHANGES_PER_SECOND = Number(process.env.CHANGES_PER_SECOND ?? 100);
const SAMPLE_COUNT = 30;
const KEY_MS = 120;
const ON_SCREEN_MS_MAX = 1000;
const KEY_PAINTED_MS_MAX = 100;
const SEARCHES = ['irina sokolov', '2417', 'felix', 'greta weiss 46', 'nobody at all', 'clara n'];

const machine = { core_count: availableParallelism(), processor: cpus()[0]?.model };
const print = (figure: object) => process.stdout.write(`${JSON.stringify({ ...figure, machine })}\n`);

/** Prints a figure. If its p95 is above the bar, the bench goes on and fails at its end. */
function report(figure: string, samples: number[], p95_ms_max?: number): void {
  const sorted = samples.toSorted((one, other) => one - other);
  const at = (share: number) => Math.round(sorted[Math.ceil(share * sorted.length) - 1] ?? 0);
  const size = { agent_count: AGENT_COUNT, queue_count: QUEUE_COUNT, sample_count: sorted.length };
  const pass = sorted.length > 0 && at(0.95) <= (p95_ms_max ?? Infinity);
  print({ figure, ...size, p50_ms: at(0.5), p95_ms: at(0.95), max_ms: at(1), p95_ms_max, pass });
  expect.soft(pass, `${figure} meets its bar`).toBe(true);
}

const setReady = (cluster: Cluster, agent_id: string, ready: boolean) =>
  ready
    ? cluster.post('/v1/agents/{agent_id}:goReady', { agent_id })
    : cluster.post('/v1/agents/{agent_id}:goNotReady', { agent_id, reason: 'training' });

/** Sends all agents but the first on a break and back, in turn. The returned function stops it and gives the rate. */
function keepBusy(cluster: Cluster): () => Promise<number> {
  const began = Date.now();
  const sent: Promise<unknown>[] = [];
  const timer = setInterval(() => {
    while (sent.length < ((Date.now() - began) * CHANGES_PER_SECOND) / 1000) {
      // Each agent is back 500 turns after it left.
      const [turn, back] = [sent.length >> 1, sent.length % 2 === 1];
      const index = 1 + ((turn + (back ? AGENT_COUNT - 501 : 0)) % (AGENT_COUNT - 1));
      sent.push(
        setReady(cluster, agentId(index), back).then(
          () => true,
          () => false,
        ),
      );
    }
  }, 10);
  return async () => {
    clearInterval(timer);
    const seconds = (Date.now() - began) / 1000;
    return Math.round((await Promise.all(sent)).filter(Boolean).length / seconds);
  };
}

/** From before the command is sent until the first frame in which the element's text matches. */
async function onScreenMs(page: Page, selector: string, pattern: string, command: () => Promise<unknown>) {
  const seen = page.waitForFunction(
    ([it, text]) => new RegExp(text).test(document.querySelector(it)?.textContent ?? '') && Date.now(),
    [selector, pattern] as const,
  );
  // Commands must not keep step with the page's own timers.
  await pause(100 + Math.random() * 200);
  const began = Date.now();
  // A command that fails is repeated, and the time until it succeeds counts.
  await until('the command is accepted', command);
  return Number(await (await seen).jsonValue()) - began;
}

/** For each key, the time from its press until the frame after it is painted. */
async function typingMs(page: Page): Promise<number[]> {
  const samples = await page.evaluateHandle(() => {
    const all: number[] = [];
    // A task that is queued from an animation frame runs after that frame is painted.
    const note = ({ timeStamp }: Event) =>
      requestAnimationFrame(() => setTimeout(() => all.push(performance.now() - timeStamp)));
    document.addEventListener('keydown', note, true);
    return all;
  });
  const field = page.getByRole('searchbox', { name: 'Find an agent' });
  for (const text of SEARCHES) {
    await field.pressSequentially(text, { delay: KEY_MS });
    // Slowly enough that the table is filtered again between the keys.
    for (const _ of text) await field.press('Backspace', { delay: 2 * KEY_MS });
  }
  return samples.jsonValue();
}

test.use({ settings: LARGE_SETTINGS });

test('floor', async ({ cluster, signIn }) => {
  await addLargeFloor(cluster);
  await seatLargeFloor(cluster, AGENT_COUNT);
  const stop = keepBusy(cluster);
  const page = await signIn('supervisor', `/floor?agent=${agentId(0)}`);
  const loads = [];
  for (let count = 0; count < 4; count++) {
    const began = Date.now();
    if (count > 0) await page.reload();
    await page.getByRole('region', { name: agentName(0) }).waitFor();
    if (count > 0) loads.push(Date.now() - began);
  }
  report('page loaded', loads);

  const [states, waits] = [[], []] as [number[], number[]];
  for (let count = 1; count <= SAMPLE_COUNT; count++) {
    const ready = count % 2 === 0;
    const change = () => setReady(cluster, agentId(0), ready);
    states.push(await onScreenMs(page, '.agent-panel > p b', ready ? 'Available' : 'Break', change));
    // Nobody who is signed in serves this queue.
    const open = () => cluster.openContact(HOSTILE, TASKS.id, 'Benchmark');
    waits.push(await onScreenMs(page, '.floor-top tfoot td', `^${count}$`, open));
  }
  report('agent state on screen', states, ON_SCREEN_MS_MAX);
  report('waiting contact on screen', waits, ON_SCREEN_MS_MAX);
  report('key painted', await typingMs(page), KEY_PAINTED_MS_MAX);
  print({ figure: 'background load', changes_per_second: await stop() });
});
