/** The addresses on the demo that have no entry in the navigation. */

import type { Api } from '../support/api';
import { AURORA, lastInvoice } from '../support/figures';
import { until } from '../support/until';

const tabsOf = (campaign: string) =>
  ['', '/lists', '/callbacks', '/compliance', '/settings'].map((tab) => campaign + tab);

const oneOfEachState = (evaluations: Record<'state' | 'companyId' | 'contactId' | 'evaluationId', string>[]) => [
  ...new Map(
    evaluations.map((it) => [it.state, `/${it.companyId}/quality/${it.contactId}/${it.evaluationId}`]),
  ).values(),
];

/** By the path of the entry that leads to them. A role visits those of its entries. */
export async function detailsOf(api: Api): Promise<Record<string, string[]>> {
  const { invoice, from, to } = await lastInvoice(api);
  const { month } = invoice;
  const { items } = await api.get('/v1/companies/{company_id}/items', { ...AURORA, month, pageSize: 1 });
  const { contactId, lineId, itemId } = items[0]!;
  const { disputes } = await api.get('/v1/companies/{company_id}/disputes', AURORA);
  const { calibrations } = await api.get('/v1/companies/{company_id}/calibrations', AURORA);
  const campaign = { ...AURORA, campaign_id: 'cpg_aurora-survey' };
  const { lists } = await api.get('/v1/companies/{company_id}/campaigns/{campaign_id}/lists', campaign);

  // The scored calls are those of the last days, which may be in either month.
  const nextMonth = new Date(Date.parse(to) + 86_400_000).toISOString().slice(0, 7);
  const scored = await Promise.all(
    [month, nextMonth].map((it) => api.get('/v1/companies/{company_id}/evaluations', { ...AURORA, month: it })),
  );
  const assigned = (await api.get('/v1/assignments')).evaluations;

  const period = { fromMs: String(Date.parse(from)), toMs: String(Date.now() + 3_600_000) };
  const ended = (channel: string) =>
    until(`a contact by ${channel} has ended`, async () => {
      const { contacts } = await api.get('/v1/companies/{company_id}/contacts', { ...AURORA, ...period, channel });
      return contacts.findLast((it) => it.endedAtMs !== '0' && it.agentId)?.contactId;
    });
  const digital = await Promise.all(['chat', 'email'].map(ended));
  const transcript = { ...AURORA, contact_id: digital[1]! };
  const { thread } = await api.get('/v1/companies/{company_id}/contacts/{contact_id}/transcript', transcript);

  const articleIds = [];
  for (const news of [false, true]) {
    const { articles } = await api.get('/v1/companies/{company_id}/articles', { ...AURORA, news });
    articleIds.push(...articles.slice(0, 1).map((it) => it.articleId));
  }
  const knowledge = ['news', 'pending', 'usage', 'import', 'compose'].map((it) => `view=${it}`);
  knowledge.push(...articleIds.flatMap((it) => [`id=${it}`, `id=${it}&view=edit`]));

  const survey = '/cmp_aurora/campaigns/cpg_aurora-survey';
  const leads = `${survey}/lists?list=${lists[0]!.listId}`;
  return {
    '/floor': [
      '/floor?agent=agt_hugo',
      '/queues/que_aurora-bookings',
      '/desk?agent=agt_anna',
      '/my-day?agent=agt_hugo',
    ],
    '/wallboard': ['/wallboard'],
    '/campaigns': ['/campaigns', leads],
    '/cmp_aurora/campaigns': [...tabsOf(survey), leads],
    '/schedule': ['/schedule?view=edit', '/schedule?view=leave'],
    '/quality': ['/quality', '/quality/appeals', '/all', '/all/calls', '/all/reports'],
    '/quality/appeals': oneOfEachState(assigned),
    '/quality/kpis': [`/quality/kpis?month=${month}&agent=agt_anna`, '/quality/kpis?agent=agt_anna'],
    '/my-quality': [`/my-quality?month=${month}`],
    '/cmp_aurora': [`/cmp_aurora?month=${month}`, `/cmp_aurora/days/${to}`],
    '/cmp_aurora/reports': [`/cmp_aurora/reports?from=${from}&to=${to}`],
    '/cmp_aurora/calls': [
      `/cmp_aurora/calls?from=${to}&to=${to}&outcome=abandoned`,
      ...[contactId, ...digital].map((it) => `/cmp_aurora/calls/${it}`),
      // The calls to score have a recording and a transcript.
      ...assigned.slice(-1).map((it) => `/${it.companyId}/calls/${it.contactId}`),
      `/cmp_aurora/threads/${thread!.threadId}`,
    ],
    '/cmp_aurora/quality': [
      `/cmp_aurora/quality?month=${month}`,
      ...oneOfEachState(scored.flatMap((it) => it.evaluations)),
    ],
    '/cmp_aurora/calibrations': calibrations.map(
      (it) => `/cmp_aurora/quality/${it.contactId}/calibrations/${it.calibrationId}`,
    ),
    '/cmp_aurora/invoices': [
      `/cmp_aurora/invoices/${month}?line=${encodeURIComponent(lineId)}&item=${itemId}`,
      `/cmp_aurora/invoices/${month}/reconciliation?row=report%2Fhold`,
    ],
    '/cmp_aurora/knowledge': knowledge.map((it) => `/cmp_aurora/knowledge?${it}`),
    '/cmp_aurora/disputes': disputes.slice(-2).map((it) => `/cmp_aurora/disputes/${it.disputeId}`),
    '/admin/billing': ['/admin/billing'],
    '/setup/agents': ['/setup/agents?id=agt_anna', '/setup/import'],
    '/setup/access': ['/setup/access?person=sven'],
    '/setup/flows': ['/setup/flows?id=flw_aurora-menu&view=list'],
    '/setup/campaigns': ['/setup/campaigns?client=cmp_cygnus', ...tabsOf('/cmp_cygnus/campaigns/cpg_cygnus-renewals')],
    '/setup/audit': ['/setup/audit'],
  };
}
