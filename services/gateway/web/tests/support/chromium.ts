/** The system's Chromium. Playwright downloads no browser. */

import { existsSync } from 'node:fs';
import path from 'node:path';

import type { LaunchOptions } from '@playwright/test';

/** A name for loopback that the portal does not recognise as loopback. */
export const OTHER_HOST = 'portal.test';

export function onPath(...names: string[]): string {
  const dirs = (process.env.PATH ?? '').split(path.delimiter);
  const found = names.flatMap((name) => dirs.map((dir) => path.join(dir, name))).find((it) => existsSync(it));
  if (!found) throw new Error(`missing: ${names.join(' or ')} on the PATH`);
  return found;
}

export const launchOptions: LaunchOptions = {
  executablePath: process.env.CHROMIUM ?? onPath('chromium', 'google-chrome'),
  args: [
    // The browser connects to the gateway alone: no updates, no lists, no synchronisation.
    '--disable-gpu',
    '--disable-quic',
    '--no-first-run',
    '--disable-background-networking',
    '--disable-component-update',
    '--disable-sync',
    '--use-fake-device-for-media-stream',
    '--use-fake-ui-for-media-stream',
    `--host-resolver-rules=MAP ${OTHER_HOST} 127.0.0.1`,
  ],
};
