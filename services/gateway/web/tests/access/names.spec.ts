// What a supervisor of a team reads of an agent of another team.
import { expect, test } from '../support/fixtures';
import { HELIO, MIRA, SUPPORT, VERA } from '../support/scene';
import { until } from '../support/until';

test('a team lead has a colleague’s name at the desk, and no id in a transferred call @short', async ({
  cluster,
  phones,
  signIn,
}) => {
  cluster.document = cluster.document
    .replace('name: Vera Schneider\n', '$&    team: tem_day\n')
    .replace(`role: agent, agent: ${VERA.id}`, `role: supervisor, teams: [tem_day], agent: ${VERA.id}`);
  await cluster.add({
    teams: ['{ id: tem_day, name: Day }'],
    people: ['{ login: tina, name: Tina, role: supervisor, teams: [tem_day] }'],
  });
  await until('the gateway knows the team leads', async () =>
    (await cluster.get('/v1/people')).people.some((it) => it.login === 'tina'),
  );
  await phones.seat(VERA);
  await phones.seat(MIRA);
  await phones.dial(SUPPORT.number);
  const { contactId: contact_id } = await cluster.slot(VERA.id, 'TALKING');

  const desk = await signIn({ login: VERA.login }, '/desk');
  await desk.locator('[data-key="Alt+T"]:enabled:not([aria-disabled=true])').first().click();
  await desk.getByRole('searchbox', { name: /^Name, team/ }).fill('mira');
  const colleagues = desk.getByRole('region', { name: 'Transfer or consult' }).getByRole('listitem');
  await expect(colleagues).toHaveText([/^Mira LindtAvailable.*Helio refunds/]);

  await cluster.post('/v1/contacts/{contact_id}:transfer', { contact_id, agentId: VERA.id, toAgentId: MIRA.id });
  await until('reporting knows both agents', async () => {
    const { contact } = await cluster.get('/v1/companies/{company_id}/contacts/{contact_id}', {
      company_id: HELIO,
      contact_id,
    });
    return contact?.agentSegments.length === 2;
  });
  const page = await signIn({ login: 'tina' }, `/${HELIO}/calls`);
  const row = page.locator('tbody tr', { has: page.locator(`a[href$="${contact_id}"]`) });
  await expect(row).toContainText('Vera Schneider → Another agent');
  await row.getByRole('link').click();
  await page.getByRole('row', { name: /^Another agent/ }).waitFor();
  await expect(page.locator('main')).not.toContainText(MIRA.id);
});
