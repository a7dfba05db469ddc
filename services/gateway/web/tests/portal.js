// A browser at the portal of a running gateway, and the gateway's interface beside it to compare with.
import { accessSync, constants } from 'node:fs';
import path from 'node:path';

import { chromium } from 'playwright-core';

export const ADDRESS = process.env.TRUNKLINE_HTTP;
if (!ADDRESS) throw new Error('TRUNKLINE_HTTP must be the address of a gateway, as http://127.0.0.1:7400');

/** The demo's keys: deploy/demo/operator.yaml. */
export const OPERATOR = 'demo-operator-key';
export const AURORA = 'demo-aurora-key';

function onPath(...names) {
  for (const name of names) {
    for (const dir of process.env.PATH.split(path.delimiter)) {
      try {
        accessSync(path.join(dir, name), constants.X_OK);
        return path.join(dir, name);
      } catch {
        // Not there: the next may be.
      }
    }
  }
  throw new Error('missing: Chromium (Debian package chromium), or its path in CHROMIUM');
}

// The browser connects to the gateway alone: no updates, no lists, no synchronisation.
const QUIET = [
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
];

export const launch = (flags = []) =>
  chromium.launch({
    executablePath: process.env.CHROMIUM ?? onPath('chromium', 'google-chrome'),
    args: [...QUIET, ...flags],
  });

/**
 * A page of a fresh browser profile, signed in by a link. `troubles` collects what no page may have: errors and breaches of
 * the content policy. A refused request is not among them: pages say so themselves. `prepare` is called before the first address.
 */
export async function open(browser, { key = OPERATOR, at = '/', language = 'en', prepare, ...options } = {}) {
  const locale = { en: 'en-GB', ru: 'ru-RU' }[language];
  const context = await browser.newContext({ locale, timezoneId: 'Europe/Berlin', baseURL: ADDRESS, ...options });
  const page = await context.newPage();
  // Beside busy neighbours a page takes its time.
  page.setDefaultTimeout(60_000);
  await prepare?.(page);
  const troubles = [];
  page.on('pageerror', (error) => troubles.push(String(error)));
  page.on('console', (message) => {
    if (message.type() === 'error' && !message.text().startsWith('Failed to load resource'))
      troubles.push(message.text());
  });
  await page.goto(key ? `${at}#key=${key}` : at);
  return { page, troubles, context };
}

/** Closes every page, so that those of a failed test do not go on polling beside the next. */
export const closePages = (browser) => Promise.all(browser.contexts().map((it) => it.close()));

/** Asks the gateway as any program does. */
export async function ask(target, { key = OPERATOR, body } = {}) {
  const response = await fetch(new URL(target, ADDRESS), {
    method: body ? 'POST' : 'GET',
    headers: { authorization: `Bearer ${key}`, ...(body && { 'content-type': 'application/json' }) },
    body: body && JSON.stringify(body),
  });
  const answer = await response.json();
  if (!response.ok) throw new Error(`${target}: ${answer.detail}`);
  return answer;
}
