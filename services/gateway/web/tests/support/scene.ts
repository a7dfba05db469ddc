/** What `scene.yaml` defines, and the demo's keys and people. */

import { readFileSync } from 'node:fs';

export const OPERATOR_KEY = 'demo-operator-key';
/** Aurora's key in the demo, and Helio's in the scene. */
export const CLIENT_KEY = 'demo-aurora-key';

/** The client that takes calls. Its ids say nothing of its names, so a page that shows a prettified id fails. */
export const HELIO = 'cmp_portal-h';
export const SUPPORT = { id: 'que_portal-h1', number: '+493023125901' };
export const REFUNDS = { id: 'que_portal-h2', number: '+493023125902' };
export const CHATS = { id: 'que_portal-h3' };

/** A client with a hostile name, whose queue of tasks has a formula for a name. */
export const HOSTILE = 'cmp_portal-test';
export const TASKS = { id: 'que_portal-tasks' };
export const MARKUP = '<img src=x onerror=document.title=1>';
export const FORMULA = '=1+1';
/** A client without queues. */
export const QUIET = 'cmp_portal-quiet';

const password = 'portal-test';
/** Serves SUPPORT and CHATS. */
export const VERA = { id: 'agt_portal-41', login: 'vera', user: '1091', password };
/** Serves REFUNDS. */
export const MIRA = { id: 'agt_portal-42', login: 'mira', user: '1092', password };
/** The supervisor. */
export const OLGA = { id: 'agt_portal-43', login: 'olga', user: '1093', password };
/** Serves TASKS, and has no login. */
export const PIA = { id: 'agt_portal-pia' };

export const LOGINS = {
  scene: { administrator: 'ada', supervisor: 'olga', agent: 'vera', manager: 'ines', reader: 'rolf' },
  demo: {
    administrator: 'ada',
    supervisor: 'sven',
    agent: 'anna',
    manager: 'ines@aurora.example',
    reader: 'rolf@aurora.example',
  },
};
export type Role = keyof typeof LOGINS.scene;

const hourIn = (timeZone: string) =>
  Number(new Intl.DateTimeFormat('en-GB', { timeZone, hour: 'numeric', hourCycle: 'h23' }).format(Date.now()));

/** The operator's time zone: one in which the day does not end during a test. */
export const ZONE = hourIn('Europe/Berlin') < 23 ? 'Europe/Berlin' : 'America/New_York';

/** Today in that zone, as `2026-12-31`. */
export const today = (): string => new Intl.DateTimeFormat('sv', { timeZone: ZONE }).format(Date.now());

/** The document of a seed. `carrier` is the address of the trunk. */
export const documentOf = (seed: 'scene' | 'empty', carrier: string): string =>
  readFileSync(new URL(`${seed}.yaml`, import.meta.url), 'utf8')
    .replace('Europe/Berlin', ZONE)
    .replace('127.0.0.1:5080', carrier);
