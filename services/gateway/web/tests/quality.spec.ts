// A call is drawn, scored and appealed, and each side sees its part.
import { expectAccessible } from './support/axe';
import { submit } from './support/dialog';
import { expect, test } from './support/fixtures';
import { documentOf, HELIO, SUPPORT, VERA } from './support/scene';
import { until } from './support/until';

const SCORECARD = `  scorecards:
    - { id: scd_all, title: All, evaluations_min: 1, bonus: 300 EUR, parts: [{ metric: quality, floor: 0 %, target: 100 % }] }
  trunks:`;
const FORM = `    contact_reasons: [{ topic: Plan, reasons: [Change] }]
    evaluation_forms:
      - id: frm_voice
        title: Voice
        groups:
          - title: Opening
            questions:
              - { key: greeted, text: Greeted, critical: customer }
              - { key: tone, text: Tone, answer: scale, points: 3 }
    scripts:
`;

test('an evaluator scores a drawn call, the agent appeals, and the client sees the decided score @short', async ({
  cluster,
  carrier,
  phones,
  signIn,
}) => {
  const scene = documentOf('scene', carrier.address).replace('  trunks:', SCORECARD).replace('    scripts:\n', FORM);
  await cluster.apply(scene.replace('people:\n', 'people:\n  - { login: eva, name: Eva, role: evaluator }\n'));
  await phones.seat(VERA);
  const vera = await signIn('agent');
  const caller = await phones.dial(SUPPORT.number);
  await cluster.slot(VERA.id, 'TALKING');
  await caller.speak(600);
  await caller.hangUp();
  await vera.getByLabel('Reason for contact').selectOption('Plan/Change');
  await until('quality has the call', async () => {
    const { reasons } = await cluster.get('/v1/companies/{company_id}/quality', { company_id: HELIO });
    return reasons.some((it) => it.reason === 'Plan/Change');
  });

  const eva = await signIn({ login: 'eva' }, '/quality');
  await eva.getByRole('button', { name: 'Draw a sample now' }).click();
  await eva.getByRole('dialog').getByRole('combobox').selectOption(HELIO);
  await submit(eva, 'Draw a sample now');
  await eva
    .getByRole('row', { name: /Vera Schneider/ })
    .getByRole('link')
    .click();
  await eva.getByRole('group', { name: 'Greeted' }).getByLabel('Yes').check();
  await eva.getByRole('group', { name: 'Tone' }).getByLabel('1').check();
  await expect(eva.locator('.total')).toContainText('Fail');
  await eva.getByRole('button', { name: 'Add a mark (M)' }).click();
  await eva.getByRole('textbox', { name: /^Mark 1/ }).fill('Too fast');
  await expectAccessible(eva);
  await eva.getByRole('button', { name: 'Submit and share with Vera Schneider' }).click();
  await expect(eva.getByText(/^Open to appeal until/)).toBeVisible();

  await vera.goto('/my-quality');
  await expect(vera.getByText(/^The KPI is 50/)).toBeVisible();
  await vera.locator('summary').filter({ hasText: 'Technical support' }).click();
  await expect(vera.getByText('Too fast')).toBeVisible();
  await expectAccessible(vera);
  await vera.getByRole('button', { name: 'Appeal' }).click();
  await vera.getByRole('checkbox', { name: 'Tone' }).check();
  await submit(vera, 'Appeal', { Grounds: 'The caller was in a hurry' });

  const olga = await signIn('supervisor', new URL(eva.url()).pathname);
  await olga.getByRole('group', { name: 'Tone' }).getByLabel('2').check();
  await olga.getByRole('button', { name: 'Decide the appeal' }).click();
  await submit(olga, 'Decide the appeal', { Grounds: 'Partly right' });

  const client = await signIn('manager', `/${HELIO}/quality`);
  await expect(client.getByRole('row', { name: /^Quality score/ })).toContainText('75');
  await expect(client.getByRole('row', { name: /Plan \/ Change/ })).toBeVisible();
  await expectAccessible(client);
});
