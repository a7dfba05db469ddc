// Verifies requests with the reference library of Standard Webhooks. Its argument is the folder that `ready` prints.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

const { Webhook, WebhookVerificationError } = createRequire(`${process.argv[2]}/`)('standardwebhooks');
const { headers, cases } = JSON.parse(readFileSync(0, 'utf8'));
const verdicts = cases.map(([secret, body]) => {
  try {
    new Webhook(secret).verify(body, Object.fromEntries(headers));
    return 'valid';
  } catch (error) {
    if (error instanceof WebhookVerificationError) return 'invalid';
    throw error;
  }
});
console.log(verdicts.join(' '));
