/** The rows of agents and customers. */

import { expect, type Locator, type Page } from '@playwright/test';

import { submit } from '../support/dialog';
import { AURORA } from '../support/figures';
import { until } from '../support/until';
import { button, chooseStartMonth, endShift, openGroup, writeChat } from './steps';
import type { RowTests } from './table';

const ANNA = 'agt_anna';
const CUSTOMER = /Miriam Falk|Robert Engel|Leyla Aksoy/;

const cardOf = (page: Page) => page.getByRole('region', { name: 'Customer', exact: true });

async function startShift(page: Page, withPhone: boolean): Promise<void> {
  await button(page, 'Start shift').click();
  if (withPhone) await button(page, /^Use this browser/).click();
  await button(page, /^Available/).click();
}

async function takeCall(page: Page): Promise<Locator> {
  await startShift(page, true);
  const work = page.getByRole('region', { name: 'Aurora Travel GmbH' });
  await button(work, /^Answer/).click();
  await expect(work).toContainText(/(Good|Poor) connection/);
  return work;
}

async function endShiftInWrapUp(page: Page): Promise<void> {
  await button(page, /^Finish wrap-up/).waitFor();
  await endShift(page);
}

export const AGENT_ROWS: RowTests = {
  'taking a call': async (page, cluster) => {
    const work = await takeCall(page);
    for (const text of [CUSTOMER, /booking AT-.*Case \d+: /s, /Trip booked|Booking changed|Question answered/])
      await expect(cardOf(page)).toContainText(text);
    await button(work, /^Hang up/).click();
    await cluster.slot(ANNA, 'WRAP_UP');
    await endShiftInWrapUp(page);
  },

  'consulting and transferring': async (page, cluster) => {
    await button(await takeCall(page), /^Transfer/).click();
    const { contactId } = await cluster.slot(ANNA, 'TALKING');
    const directory = page.getByRole('region', { name: 'Transfer or consult' });
    await directory.getByRole('searchbox').fill('travel');
    const consultation = page.getByRole('group', { name: 'Consultation' });
    // A caller may reach the colleague first.
    await expect(async () => {
      if (await consultation.isVisible()) return;
      await directory
        .getByRole('listitem')
        .filter({ hasText: /Available/ })
        .first()
        .click({ timeout: 5000 });
      await button(directory, /^Consult/).click({ timeout: 5000 });
      await consultation.waitFor({ timeout: 5000 });
    }).toPass({ timeout: 60_000 });
    await expect(consultation).toContainText(/on hold.*on the line/);
    await button(page, /^Complete transfer/).click();
    await endShiftInWrapUp(page);
    await until('a colleague has the call', async () => {
      const { contact } = await cluster.get('/v1/companies/{company_id}/contacts/{contact_id}', {
        ...AURORA,
        contact_id: contactId,
      });
      return contact?.transferCount;
    });
  },

  'bringing an interpreter into a call': async (page, cluster) => {
    const work = await takeCall(page);
    const { contactId: contact_id } = await cluster.slot(ANNA, 'TALKING');
    await button(work, /^Interpreter/).click();
    await button(page.getByRole('region', { name: 'Interpreter', exact: true }), 'Spanish').click();
    await button(page, /^Join/).click();
    await expect(page.getByRole('group', { name: 'Conference' })).toContainText(/Interpreter: Spanish.*on the line/);
    await button(page, /^Hang up on the interpreter/).click();
    await button(work, /^Interpreter/).waitFor();
    await button(work, /^Hang up/).click();
    await endShiftInWrapUp(page);
    await until('the contact has the interpreter’s time', async () => {
      const { contact } = await cluster.get('/v1/companies/{company_id}/contacts/{contact_id}', {
        ...AURORA,
        contact_id,
      });
      return contact?.interpreterCalls.some((it) => it.language === 'es' && it.interpretedMs !== '0');
    });
  },

  'calling a lead with preview': async (page, cluster) => {
    await button(page, 'Start shift').click();
    await button(page, /^Use this browser/).click();
    await page.getByRole('region', { name: 'Browser phone' }).getByText('Ready in this tab').waitFor();
    await button(page, 'Next lead: After the trip').click();
    await expect(page.getByRole('main')).toContainText(/K-\d+/);
    await button(page, 'Call').click();
    await expect(page.getByRole('main')).toContainText('The call begins as soon as your line is free');
    await button(page, /^Available/).click();
    await until('the lead has answered', async () => {
      const { contacts } = await cluster.get('/v1/companies/{company_id}/contacts', {
        ...AURORA,
        agentId: ANNA,
        outcome: 'live',
      });
      return contacts.some((it) => it.origin !== 'inbound' && it.connectedAtMs !== '0');
    });
    await button(page.getByRole('main'), /^Hang up/).click();
    await endShiftInWrapUp(page);
  },

  'a KPI, and an appeal': async (page, cluster) => {
    await openGroup(page, 'My quality');
    await chooseStartMonth(page, cluster);
    await expect(page.getByText(/^The KPI is [1-9]/)).toBeVisible();
    const evaluation = page.locator('details', { hasText: 'Aurora premium' }).last();
    await evaluation.locator('summary').click();
    await button(evaluation, /^Appeal/).click();
    await page.getByRole('checkbox', { name: 'Listened and understood' }).check();
    await submit(page, 'Appeal', { Grounds: 'I let the caller finish.' });
    await expect(evaluation).toContainText('I let the caller finish.');
  },

  'leave and swaps': async (page) => {
    await openGroup(page, 'My shifts');
    const requests = page.getByRole('listitem').filter({ has: button(page, 'Withdraw') });
    // The last shift is in next week on any day, but the demo has asked to swap it.
    await button(requests.filter({ hasText: /^Swap/ }), 'Withdraw').click();
    await expect(requests).toHaveCount(0);
    await button(page, /^Swap: /)
      .last()
      .click();
    await page.getByLabel('Colleague and shift').selectOption({ index: 0 });
    await submit(page, 'Swap');
    await expect(requests).toHaveText([/^Swap.*Waits for an answer/]);
    await button(page, 'Request leave').click();
    await page.getByRole('group', { name: 'First day' }).getByRole('spinbutton').first().click();
    await page.keyboard.type(new Date(Date.now() + 30 * 86_400_000).toLocaleDateString('en-GB').replaceAll('/', ''));
    await submit(page, 'Request leave');
    await expect(requests.filter({ hasNotText: /^Swap/ })).toContainText('Waits for');
  },

  'articles and news': async (page) => {
    await page.getByRole('link', { name: /^Knowledge/ }).click();
    await page.getByRole('searchbox', { name: 'Search articles and news' }).fill('pushchairs');
    await button(page, 'Luggage allowances').click();
    await expect(page.locator('.article-text')).toContainText('23 kg');
    await button(page, /Back$/).click();
    await button(page, 'A second suitcase costs €45').click();
    await button(page, 'I have read this').click();
    await expect(page.locator('.article-text')).toContainText('€45');
    await expect(button(page, 'I have read this')).toBeHidden();
  },

  'an exam': async (page) => {
    await openGroup(page, 'Exams');
    await button(page, 'Begin the exam').click();
    for (const answer of ['The booking number', 'The name', 'The day of departure', 'Before booking it']) {
      await page.getByLabel(answer, { exact: true }).check();
    }
    await button(page, 'Submit the answers').click();
    await expect(page.getByText(/You are certified until/)).toBeVisible();
  },

  'calling as a customer': async (page, cluster) => {
    await button(page, 'Call').click();
    await button(page, '2').click();
    const call = await until('an agent has answered', async () => {
      const { contacts } = await cluster.get('/v1/companies/{company_id}/contacts', {
        ...AURORA,
        outcome: 'live',
        channel: 'voice',
      });
      return contacts.find((it) => !it.caller.startsWith('+') && it.connectedAtMs !== '0');
    });
    // A caller who presses nothing gets the other queue.
    expect(call.queueId).toBe('que_aurora-changes');
    await button(page, 'Hang up').click();
  },

  'chatting as a customer': async (page) => {
    await expect(await writeChat(page, 'Nora Stein', 'Hello')).toContainText('What is your booking number?');
  },

  'answering chats': async (page, cluster, signIn) => {
    const site = await signIn(null, cluster.site);
    await startShift(page, false);
    await page.getByRole('heading', { name: /^Waiting for|^Aurora/ }).waitFor();
    const messages = await writeChat(site, 'Katrin Vogel', 'Has the hotel a pool?');
    await button(page.getByRole('region', { name: 'My work' }), /Katrin/).click();
    await button(page, 'Accept').click();
    await expect(page.getByRole('log')).toContainText('Has the hotel a pool?');
    await page.getByRole('textbox', { name: 'Reply', exact: true }).fill('Yes, on the roof.');
    await button(page, 'Send').click();
    await expect(messages).toContainText('Yes, on the roof.');
    await endShift(page);
  },

  'answering an e-mail': async (page, cluster) => {
    await startShift(page, false);
    await button(page, 'Accept').click();
    const { contactId: contact_id } = await cluster.slot('agt_aurora-henrik', 'TALKING');
    await expect(page.getByRole('main')).toContainText(/Case \d+/);
    await expect(page.getByRole('log')).toContainText(/A sample e-mail.*Gesa.*A sample e-mail/s);
    await page.getByRole('textbox', { name: 'Reply', exact: true }).fill('We have taken care of it.');
    await button(page, 'Send and solve').click();
    const outcome = async () => {
      const { thread, messages } = await cluster.get('/v1/companies/{company_id}/contacts/{contact_id}/transcript', {
        ...AURORA,
        contact_id,
      });
      return [thread?.case?.status, messages.at(-1)?.content?.text, messages.at(-1)?.status];
    };
    await expect.poll(outcome).toEqual(['CASE_STATUS_SOLVED', 'We have taken care of it.', 'DELIVERY_STATUS_SENT']);
    await endShift(page);
  },
};
