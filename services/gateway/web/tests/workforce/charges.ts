/** Prices and pay for the scene, and what a real call is charged. */

import type { Cluster } from '../support/cluster';
import type { Phones } from '../support/phones';
import { SUPPORT, VERA } from '../support/scene';

/** A second version of Helio's contract, with only these prices. */
export const withPrices = (document: string, prices: string[]): string =>
  document.replace(/version: 1\s+effective_from: [^]*?\n\n/, `version: 2\n        prices: [${prices.join(', ')}]\n\n`);

export const withPay = (document: string, euros: number): string =>
  document.replace('operator:\n', `$&  pay: [{ name: standard, price: ${euros} EUR per hour }]\n`);

/** A first contract with one price for each contact. */
export const contract = (id: string, price: string, euros: string): string =>
  `{ id: ${id}, version: 1, prices: [{ name: ${price}, measure: contacts, price: ${euros} EUR each }] }`;

/** Vera answers a call for support and wraps it up. She must be available. */
export async function answerCall(cluster: Cluster, phones: Phones): Promise<void> {
  const caller = await phones.dial(SUPPORT.number);
  await cluster.slot(VERA.id, 'TALKING');
  await caller.hangUp();
  const { offerId } = await cluster.slot(VERA.id, 'WRAP_UP');
  await cluster.post('/v1/agents/{agent_id}:finishWrapUp', { agent_id: VERA.id, offerId, wrapUpCode: 'solved' });
}

/** The micro-units of each line of the running invoice that charges something, by its price's name. */
export async function chargedLines(cluster: Cluster, company_id: string): Promise<Record<string, string>> {
  const { lines } = await cluster.get('/v1/companies/{company_id}/invoices/running', { company_id });
  return Object.fromEntries(
    lines.filter((it) => it.amountMicros !== '0').map((it) => [it.description.split(' at ')[0], it.amountMicros]),
  );
}
