// New work makes a sound and a desktop notification.
import type { Page } from '@playwright/test';

import { expectAccessible } from '../support/axe';
import { button } from '../support/campaign';
import { expect, test, type SignIn } from '../support/fixtures';
import { SUPPORT, VERA } from '../support/scene';
import { addInbox, startShift, write } from './steps';

const CHAT = 'Chat offered: Helio Mobile · Web chat';
const MESSAGE = 'New message from a customer: Helio Mobile · Web chat';
/** An alert that is due has come and ended within this time. */
const QUIET_MS = 3000;

/** Runs in the page. A headless browser shows no notifications, and keeps every tab in front. */
function probe(permission: string): void {
  const page = window as unknown as { report: (list: string, text: string) => void; last: unknown; away: boolean };
  class Shown extends EventTarget {
    static permission = permission;
    static requestPermission = async () => (Shown.permission = 'denied');
    close: () => void;
    constructor(title: string, { body }: NotificationOptions) {
      super();
      page.last = this;
      page.report('shown', `${title}: ${body}`);
      this.close = () => page.report('closed', `${title}: ${body}`);
    }
  }
  class Tone extends OscillatorNode {
    constructor(context: AudioContext, options: OscillatorOptions) {
      super(context, options);
      // The first tone of an alert.
      if (options.frequency !== 520) return;
      const connect = this.connect.bind(this);
      const measure = (to: GainNode) => (page.report('sounds', to.gain.value < 0.1 ? 'soft' : 'normal'), connect(to));
      Object.assign(this, { connect: measure });
    }
  }
  Object.assign(window, { Notification: Shown, OscillatorNode: Tone });
  Object.defineProperty(document, 'hidden', { get: () => Boolean(page.away) });
  document.hasFocus = () => !page.away;
}

async function open(signIn: SignIn, at: string, permission = 'granted') {
  const alerts = { shown: [] as string[], closed: [] as string[], sounds: [] as string[] };
  const prepare = async (page: Page) => {
    await page.context().exposeFunction('report', (list: keyof typeof alerts, text: string) => alerts[list].push(text));
    await page.context().addInitScript(probe, permission);
  };
  const page = await signIn('agent', at, { prepare });
  // A page may play only after a click.
  await page.getByRole('heading', { level: 1 }).click();
  const expectOnly = async (shown: string[], sounds: string[]) => {
    await expect.poll(() => alerts).toMatchObject({ shown, sounds });
    await page.waitForTimeout(QUIET_MS);
    expect(alerts).toMatchObject({ shown, sounds });
  };
  return { page, alerts, expectOnly };
}

const clickNotification = (page: Page) => page.evaluate("last.dispatchEvent(new Event('click'))");
const setAway = (page: Page, away: boolean) =>
  page.evaluate(
    `away = ${away}; document.dispatchEvent(new Event('visibilitychange')); dispatchEvent(new Event('focus'))`,
  );

test.beforeEach(({ cluster }) => addInbox(cluster).then(() => startShift(cluster)));

test('a notification opens its work from any page, and Alt A accepts a second chat @short', async ({
  cluster,
  signIn,
}) => {
  const { page, alerts } = await open(signIn, '/my-day');
  await write(cluster, 'Katrin Vogel', 'My bill');
  await expect.poll(() => alerts.shown).toEqual([CHAT]);
  await clickNotification(page);
  await expect(page.getByRole('log')).toContainText('My bill');
  await button(page, 'Accept').click();
  await button(page, 'End chat').waitFor();

  await write(cluster, 'Tom Nowak', 'My SIM');
  await expect.poll(() => alerts.shown).toEqual([CHAT, CHAT]);
  await button(page, /^Tom Nowak/).waitFor();
  await page.keyboard.press('Alt+A');
  await expect(page.getByRole('log')).toContainText('My SIM');
  await expect.poll(() => alerts.closed).toEqual([CHAT, CHAT]);

  await write(cluster, 'Katrin Vogel', 'Are you there?');
  await expect.poll(() => alerts.shown).toEqual([CHAT, CHAT, MESSAGE]);
  await clickNotification(page);
  await expect(page.getByRole('log')).toContainText('Are you there?');
});

test('two tabs and a reload announce once, and a message only while the agent looks away', async ({
  cluster,
  signIn,
}) => {
  const { page, alerts, expectOnly } = await open(signIn, '/desk');
  const tab = await page.context().newPage();
  await tab.goto('/my-day');
  await tab.getByRole('heading', { level: 1 }).click();
  await write(cluster, 'Katrin Vogel', 'My bill');
  await expectOnly([CHAT], ['normal']);
  await page.reload();
  await button(page, 'Accept').waitFor();
  await expectOnly([CHAT], ['normal']);
  await button(page, 'Accept').click();
  await button(page, 'End chat').waitFor();
  await setAway(tab, true);
  await setAway(page, false);
  await write(cluster, 'Katrin Vogel', 'It is too high');
  await expectOnly([CHAT], ['normal']);

  // The hidden tab gives its stream up, and takes it back when the other one leaves.
  await setAway(page, true);
  await setAway(tab, false);
  await page.waitForTimeout(QUIET_MS);
  await tab.close();
  await write(cluster, 'Katrin Vogel', 'Are you there?');
  await expectOnly([CHAT, MESSAGE], ['normal', 'normal']);
  await setAway(page, false);
  await expect.poll(() => alerts.closed).toContain(MESSAGE);
});

test('the ringtone gets no second sound, and a message during the call a soft one', async ({
  cluster,
  signIn,
  phones,
}) => {
  const { page, expectOnly } = await open(signIn, '/desk');
  await button(page, 'Use this browser').click();
  await page.getByText('Ready in this tab').waitFor();
  await write(cluster, 'Katrin Vogel', 'My bill');
  await expectOnly([CHAT], ['normal']);
  await button(page, 'Accept').click();
  await button(page, 'End chat').waitFor();
  await phones.dial(SUPPORT.number);
  const call = 'Incoming call: Helio Mobile · Technical support';
  await expectOnly([CHAT, call], ['normal']);
  await button(page, 'Answer').click();
  await button(page, 'Hold').waitFor();
  await write(cluster, 'Katrin Vogel', 'Are you there?');
  await expectOnly([CHAT, call, MESSAGE], ['normal', 'soft']);
});

test('a call that the agent places is not announced', async ({ cluster, signIn, phones }) => {
  (await phones.register(VERA)).autoAnswer = false;
  const { page, expectOnly } = await open(signIn, '/desk');
  await cluster.post('/v1/agents/{agent_id}:call', {
    agent_id: VERA.id,
    toNumber: '+493023125111',
    queueId: SUPPORT.id,
  });
  await page.getByText('No earlier contacts.').waitFor();
  await expectOnly([], []);
  await cluster.slot(VERA.id, 'RESERVED');
});

test('sound and notifications are switched off separately', async ({ cluster, signIn }) => {
  const { page, expectOnly } = await open(signIn, '/desk');
  await button(page, 'Sound and notifications').click();
  await page.getByLabel('Play a sound').uncheck();
  await write(cluster, 'Katrin Vogel', 'My bill');
  await expectOnly([CHAT], []);
  await page.getByLabel('Play a sound').check();
  await page.getByLabel('Show desktop notifications').uncheck();
  await page.keyboard.press('Escape');
  await button(page, 'Accept').click();
  await write(cluster, 'Tom Nowak', 'My SIM');
  await expectOnly([CHAT], ['normal']);
});

test('the permission is asked on a click, and a refusal is shown', async ({ signIn }) => {
  const { page } = await open(signIn, '/desk', 'default');
  await button(page, 'Allow notifications').click();
  await button(page, 'Notifications are blocked').click();
  await expect(page.getByText('Allow them in the site’s settings')).toBeVisible();
  await expectAccessible(page);
});
