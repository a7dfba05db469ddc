import { expect, test } from 'vitest';

import type { Row, Section, Statement } from '../../../api/billing/reconciliation';
import { exactDuration, findRow, isTimed, sign } from './rows';

const shown = (ms: number, step: boolean) => sign(ms, step) + exactDuration(ms, ',');
const row = (id: string, kind: string) => ({ row: id, kind }) as Row;

test('a time keeps its milliseconds, and a step its sign', () => {
  expect([shown(3_846_250, false), shown(7, true), shown(-61_040, true), shown(0, true)]).toEqual([
    '1:04:06,250',
    '+0:00,007',
    '−1:01,040',
    '0:00,000',
  ]);
});

test('a row is found with its section, which says whether it is a time', () => {
  const statement = {
    report: [row('report/handled', 'handled'), row('report/talk', 'talk')],
    sections: [{ timed: false, rows: [row('ctr_a/1/sales/counted', 'counted')] } as Section],
  } as Statement;
  const timed = (id: string) => {
    const found = findRow(statement, id);
    return found && isTimed(found.row, found.section);
  };
  expect(['report/handled', 'report/talk', 'ctr_a/1/sales/counted', 'ctr_a/2/sales/counted'].map(timed)).toEqual([
    false,
    true,
    false,
    undefined,
  ]);
});
