import { defineConfig } from '@playwright/test';

import { launchOptions } from './tests/support/chromium';
import type { WorkerOptions } from './tests/support/fixtures';

const DEMO = /\.demo\.spec\.ts$/;

export default defineConfig<object, WorkerOptions>({
  testDir: 'tests',
  retries: 0,
  forbidOnly: true,
  workers: 2,
  reporter: 'list',
  // These only end a test that hangs. No test depends on the machine's speed.
  timeout: 240_000,
  expect: { timeout: Number(process.env.EXPECT_MS ?? 60_000) },
  use: { launchOptions, actionTimeout: Number(process.env.EXPECT_MS ?? 60_000), screenshot: 'only-on-failure' },
  projects: [
    // One worker, because each worker starts a demo of its own.
    { name: 'demo', testMatch: DEMO, workers: 1, use: { withDemo: true } },
    { name: 'cluster', testMatch: /\.spec\.ts$/, testIgnore: DEMO, fullyParallel: true },
    // `./check --network` sets this, inside a network namespace of their own.
    ...(process.env.TRUNKLINE_NETNS ? [{ name: 'network', testMatch: /\.network\.ts$/, workers: 1 }] : []),
    // Only `./dev bench floor` sets this: a benchmark is no test.
    ...(process.env.TRUNKLINE_BENCH ? [{ name: 'bench', testMatch: /\.bench\.ts$/, timeout: 900_000 }] : []),
  ],
});
