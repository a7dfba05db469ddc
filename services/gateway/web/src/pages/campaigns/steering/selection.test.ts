import { createIntl } from 'react-intl';
import { expect, test } from 'vitest';

import messages from '../../../i18n/dialler/en.json';
import { conditionOf, draftOf, selectionText } from './selection';

const intl = createIntl({ locale: 'en', messages });
const t = (id, values) => intl.formatMessage({ id }, values);
const plan = (comparison, ...values) => ({ column: 'Plan', comparison: `COMPARISON_${comparison}`, values });

test.each([
  ['All leads, in the file’s order', undefined],
  ['All leads, last row first', { descending: true }],
  ['Plan is not Max or empty; Plan is at most 5', { conditions: [plan('IS_NOT', 'Max', ''), plan('AT_MOST', '5')] }],
  ['Plan is a, b, c, d or 2 more, by End', { conditions: [plan('IS', ...'abcdef')], orderColumn: 'End' }],
])('a selection reads “%s”', (text, selection) => {
  expect(selectionText(selection, t, 'en-GB')).toBe(text);
});

test('the form keeps commas and the empty cell, and drops blank lines', () => {
  const condition = plan('IS', 'Plus, yearly', '');
  const draft = draftOf(condition, 0);
  expect(conditionOf(draft)).toEqual(condition);
  expect(conditionOf({ ...draft, comparison: 'COMPARISON_STARTS_WITH', text: ' a \n\nb\n' }).values).toEqual([
    'a',
    'b',
  ]);
});
