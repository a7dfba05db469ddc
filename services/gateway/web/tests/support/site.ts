/** A client's web site with the chat widget, on an origin of its own and under a strict content policy. */

import { createHmac } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';

export const SITE_INBOX = 'inb_portal-site';
/** The value of `channels.secret_dir`. */
export const SECRET_DIR = path.join(import.meta.dirname, 'secrets');
const SECRET = readFileSync(path.join(SECRET_DIR, `${SITE_INBOX}.identity_secret`), 'utf8').trim();

/** Serves the site for the duration of `provide`, which gets its origin. */
export async function withSite(
  gateway: string,
  provide: (origin: string) => Promise<void>,
  content = () => ({
    line: `<script src="${gateway}/chat.js" data-inbox="${SITE_INBOX}" async></script>`,
    language: 'en',
  }),
): Promise<void> {
  const server = createServer((_, response) => {
    const { line, language } = content();
    response.writeHead(200, {
      'content-type': 'text/html; charset=utf-8',
      'content-security-policy': `default-src 'none'; img-src data:; script-src ${gateway}; connect-src ${gateway}; frame-src ${gateway}`,
    });
    response.end(`<!doctype html><html lang="${language}"><title>Helio</title><link rel="icon" href="data:,">
      <meta name="viewport" content="width=device-width"><h1>Helio</h1>
      ${line}`);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  try {
    await provide(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  } finally {
    server.closeAllConnections();
    server.close();
  }
}

/** An identity token, as the client's server signs it. */
export function identityOf(sub: string, name: string, secret = SECRET): string {
  const claims = { sub, name, aud: SITE_INBOX, exp: Math.floor(Date.now() / 1000) + 3600 };
  const signed = [{ alg: 'HS256', typ: 'JWT' }, claims]
    .map((it) => Buffer.from(JSON.stringify(it)).toString('base64url'))
    .join('.');
  return `${signed}.${createHmac('sha256', secret).update(signed).digest('base64url')}`;
}
