// The demo’s working day. What its visitor can try is in `demo/`.
import { expect, test } from './support/fixtures';

test('the demo has sixty agents, calls in progress, and callers that went through the IVR', async ({ cluster }) => {
  const { agents } = await cluster.get('/v1/agents');
  expect(agents).toHaveLength(60);
  const talking = async () =>
    (await cluster.get('/v1/agents')).agents.flatMap((it) => it.slots.map((slot) => slot.companyId));
  await expect.poll(talking).toEqual(expect.arrayContaining(['cmp_aurora', 'cmp_borealis', 'cmp_cygnus']));
  // Only the digit 2 leads a caller to this queue first.
  const firstQueues = async () => {
    const { contacts } = await cluster.get('/v1/companies/{company_id}/contacts', { company_id: 'cmp_aurora' });
    return contacts.filter((it) => it.sipCallId).map((it) => it.queueSegments[0]?.queueId);
  };
  await expect.poll(firstQueues).toContain('que_aurora-changes');
});
