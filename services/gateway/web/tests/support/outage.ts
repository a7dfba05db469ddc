/** Makes the gateway's answer to matching requests that of a failed service, until `page.unrouteAll()`. */

import type { Page } from '@playwright/test';

async function refuse(page: Page, requests: RegExp, json: { status: number; detail: string; reason: string }) {
  await page.route(requests, (route) =>
    route.fulfill({ status: json.status, contentType: 'application/problem+json', json }),
  );
}

export const fail = (page: Page, requests: RegExp, service = 'agent-state') =>
  refuse(page, requests, { status: 503, detail: `${service} does not answer now`, reason: 'UNAVAILABLE' });

export const timeOut = (page: Page, requests: RegExp, service = 'billing') =>
  refuse(page, requests, { status: 504, detail: `${service} did not answer in time`, reason: 'DEADLINE_EXCEEDED' });
