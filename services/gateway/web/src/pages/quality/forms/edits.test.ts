import { expect, test } from 'vitest';

import {
  addChoice,
  editGroup,
  editQuestion,
  moveGroup,
  moveQuestion,
  removeGroup,
  removeQuestion,
  replaced,
} from './edits';
import { changeCount, newFormId, questionsOf, tidy, type DraftForm } from './model';
import { inside, problemsOfForm, worded } from './problems';

const FORM: DraftForm = {
  id: 'frm_a',
  title: 'Calls',
  groups: [
    {
      title: 'Opening',
      questions: [
        { key: 'a', text: 'A' },
        { key: 'b', text: 'B' },
      ],
    },
    { title: 'Closing', weight: 2, questions: [{ key: 'c', text: 'C', if_no: 'a' }] },
  ],
};

const order = (form?: DraftForm) => form?.groups.map((it) => it.questions.map(({ key }) => key).join('')).join('|');
const first = (form: DraftForm) => questionsOf(tidy(form))[0];

test('a question moves within its section, then into the next, and not past the ends', () => {
  expect(order(moveQuestion(FORM, 'a', 1))).toBe('ba|c');
  expect(order(moveQuestion(FORM, 'b', 1))).toBe('a|bc');
  expect(order(moveQuestion(FORM, 'c', -1))).toBe('abc|');
  expect(order(moveGroup(FORM, 0, 1))).toBe('c|ab');
  for (const it of [moveQuestion(FORM, 'a', -1), moveQuestion(FORM, 'c', 1), moveGroup(FORM, 0, -1)])
    expect(it).toBeUndefined();
});

test('a condition goes with the question that it names', () => {
  for (const it of [removeQuestion(FORM, 'a'), removeGroup(FORM, 0)])
    expect(questionsOf(it).at(-1)).toEqual({ key: 'c', text: 'C' });
  expect(questionsOf(removeQuestion(FORM, 'b')).at(-1)?.if_no).toBe('a');
});

test('only the values of the chosen kind of answer are sent, and the others come back with their kind', () => {
  const choice = editQuestion(FORM, 'a', { answer: 'choice', points: 5, critical: 'customer' });
  const three = editQuestion(choice, 'a', addChoice(first(choice)!));
  expect(first(three)).not.toHaveProperty('points');
  const scale = editQuestion(three, 'a', { answer: 'scale' });
  expect(first(scale)).toEqual({ key: 'a', text: 'A', answer: 'scale', points: 5 });
  expect(first(editQuestion(scale, 'a', { answer: 'choice' }))?.choices?.map((it) => it.points)).toEqual([1, 0, 2]);
});

test('a default that is typed in is no change', () => {
  const typed = editQuestion(editGroup(FORM, 0, { weight: 1 }), 'a', { answer: 'yes', points: 1, guidance: ' ' });
  expect(tidy({ ...typed, pass: '80 %', sample: 2 })).toStrictEqual(FORM);
});

test.each([
  ['nothing', FORM, 0],
  ['two settings', { ...FORM, title: 'Other', sample: 0 }, 2],
  ['two fields of a question', editQuestion(FORM, 'b', { text: 'Other', fatal: true }), 1],
  ['a renamed section', editGroup(FORM, 0, { title: 'Other' }), 1],
  ['a removed question', removeQuestion(FORM, 'b'), 1],
  ['a move and a weight', editGroup(moveQuestion(FORM, 'b', 1)!, 0, { weight: 3 }), 2],
])('the count of changes: %s', (_, form, count) => {
  expect(changeCount(form, FORM)).toBe(count);
});

test('saving touches one form of the list', () => {
  const [other, edited] = [
    { ...FORM, id: 'frm_b' },
    { ...FORM, title: 'Other' },
  ];
  expect(replaced([FORM, other], FORM.id, edited)).toEqual([edited, other]);
  expect(replaced([other], FORM.id, FORM)).toEqual([other, FORM]);
  expect(replaced([FORM, other], FORM.id, undefined)).toEqual([other]);
  expect(replaced([other], FORM.id, undefined)).toEqual([other]);
});

test('an id names the client, and is valid for the longest one', () => {
  expect(newFormId('cmp_aurora')).toMatch(/^frm_aurora-[a-z0-9]{8}$/);
  expect(newFormId(`cmp_${'x'.repeat(60)}`)).toMatch(/^frm_[a-z0-9-]{1,60}$/);
});

test('a problem finds its field, also when the server reports it at another form', () => {
  const problems = [
    { field: 'evaluation_forms[1].groups[10].title', reason: 'expected 1 to 200 characters, not 0' },
    { field: 'evaluation_forms[2].queues[0]', reason: 'que_a is listed twice' },
    { field: 'terms[0].metric', reason: 'quality_score needs one of `evaluation_forms`' },
  ];
  const own = problemsOfForm(problems, 1);
  expect(own.map((it) => it.field)).toEqual(['groups[10].title', 'queues', '']);
  expect(inside(own, 'groups[1]')).toEqual([]);
  expect(own.map((it) => worded(it.reason, (id) => id))).toEqual([
    'forms.problem.empty',
    'forms.problem.sharedQueue',
    problems[2]?.reason,
  ]);
});
