/** The table “to try” of the demo's manual. */

import { readFileSync } from 'node:fs';
import path from 'node:path';

import type { Page } from '@playwright/test';

import type { Cluster } from '../support/cluster';
import type { SignIn } from '../support/fixtures';

/** By a row's first cell. `page` is open at the link of its second. */
export type RowTests = Record<string, (page: Page, cluster: Cluster, signIn: SignIn) => Promise<void>>;

const MANUAL = readFileSync(path.join(import.meta.dirname, '../../../../../docs/start/demo.md'), 'utf8');

export const ROWS = (/^\| to try .*\n.*\n((?:\|.*\n)+)/m.exec(MANUAL)?.[1] ?? '')
  .trim()
  .split('\n')
  .map((line) => {
    const [, title = '', open = ''] = line.split('|');
    return { title: title.trim(), link: /\*(.+?)\* link/.exec(open)?.[1] ?? '' };
  });
