import { createElement } from 'react';
import { renderToStaticMarkup } from 'react-dom/server';
import { IntlProvider } from 'react-intl';
import { expect, test, vi } from 'vitest';

import { messagesOf } from '../../i18n/languages';
import { same } from '../../report/changes/json';
import { ProposedChanges } from './ProposedChanges';

vi.mock('../../app/zone', () => ({ useZone: () => 'UTC' }));

const messages = await messagesOf('en');
const names = [
  { id: 'que_a', name: 'Orders' },
  { id: 'que_b', name: 'Orders' },
];

const SAMPLES = {
  SCRIPTS: {
    id: 'scr_a',
    title: 'Greeting',
    queues: ['que_a'],
    text: '# Hello\n\nSay **who** you are.\n\n- one\n- two',
    pages: [
      {
        name: 'ask',
        title: 'Ask',
        fields: [
          { name: 'plan', label: 'Plan', kind: 'choice', options: ['S', 'M', 'L'] },
          { name: 'age', kind: 'integer', at_least: '18', required: true },
        ],
        branches: [
          { field: 'plan', is: ['S'], to: 'end' },
          { field: 'age', at_least: '65', to: 'offer' },
        ],
      },
      { name: 'offer', text: 'Offer {{plan}}.', next: 'end' },
    ],
  },
  HOURS: {
    calendars: [{ time_zone: 'Europe/Berlin', open: ['mon-fri 08:00-18:00'], closed_dates: ['12-25', '01-01'] }],
  },
  WRAP_UP_CODES: { wrap_up_codes: [{ code: 'sold', meaning: 'Plan sold' }, { code: 'lost' }, { code: 'later' }] },
  FORMS: {
    evaluation_forms: [
      {
        id: 'frm_a',
        title: 'Calls',
        pass: '85 %',
        groups: [
          {
            title: 'Start',
            weight: 3,
            questions: [
              { key: 'a', text: 'Greets', fatal: true },
              { key: 'b', text: 'Asks', if_yes: 'a' },
            ],
          },
          {
            title: 'End',
            questions: [
              { key: 'c', text: 'Tone', answer: 'choice', choices: [{ text: 'Warm', points: 4 }, { text: 'Cold' }] },
            ],
          },
        ],
      },
    ],
  },
  APPROVALS: {
    approvals: ['scripts', 'hours'],
    exam: { id: 'exm_a', title: 'Tariffs', draw: 5, pause: '1h' },
    trial: { id: 'trl_a', from: '2027-01-01', to: '2027-01-31', terms: ['Fast'] },
  },
};

/** The page without what is folded. */
function shown(scope, before, after) {
  const [beforeJson, afterJson] = [before, after].map((it) => (it ? JSON.stringify(it) : ''));
  const texts = [{ scope: `APPROVAL_SCOPE_${scope}`, key: 'key', beforeJson, afterJson }];
  const page = createElement(ProposedChanges, { of: { texts, names, otherChanges: [] }, name: String } as never);
  return renderToStaticMarkup(createElement(IntlProvider, { locale: 'en-GB', messages }, page));
}

const marked = (html, tag) => [...html.matchAll(new RegExp(`<${tag}>(.*?)</${tag}>`, 'g'))].map((it) => it[1]);

function edited(scope, edit) {
  const after = structuredClone(SAMPLES[scope]);
  edit(after);
  return shown(scope, SAMPLES[scope], after);
}

/** Each object or list inside a value, with each of its keys. */
const slots = (value) =>
  typeof value === 'object' ? Object.keys(value).flatMap((key) => [[value, key]].concat(slots(value[key]))) : [];

/** Changes one random place. Returns whether the new value must be on the page: an id must not. */
function mutate(root, pick, word) {
  const [owner, key] = pick(slots(root));
  const [value, list] = [owner[key], Array.isArray(owner)];
  const how = pick(['set', 'set', 'remove', 'unknown', 'move', 'repeat']);
  if (how === 'unknown' && !list) {
    owner[`later_${key}`] = pick([word, [word], { inner: word }, [{ key: 'k', deep: { inner: [word] } }], [[word], 1]]);
    return true;
  }
  if (how === 'remove') void (list ? owner.splice(key, 1) : delete owner[key]);
  else if (how === 'move' && list) owner.push(...owner.splice(key, 1));
  else if (how === 'repeat' && list) owner.push(structuredClone(value));
  else if (typeof value === 'boolean') owner[key] = !value;
  else if (typeof value === 'number') owner[key] += 10;
  else if (typeof value === 'string') {
    owner[key] = `${value} ${word}`;
    return !/^(id|key|name)$/.test(key) && !value.startsWith('que_');
  }
  return false;
}

test.each(Object.keys(SAMPLES))('every random edit of %s is in view, in both directions', (scope) => {
  let seed = 20_270_101;
  const pick = (all) => all[(seed = (seed * 48_271) % 2_147_483_647) % all.length];
  for (let round = 0; round < 30; round++) {
    let before = SAMPLES[scope];
    // Later steps start from definitions that have unknown keys and repeated entries already.
    for (let step = 0; step < 5 && slots(before).length > 0; step++) {
      const [after, word] = [structuredClone(before), `word${step}x`];
      const readable = mutate(after, pick, word);
      for (const html of same(before, after) ? [] : [shown(scope, before, after), shown(scope, after, before)]) {
        const about = `${JSON.stringify(before)}\n${JSON.stringify(after)}`;
        expect(html, about).toMatch(readable ? word : /<del>|<ins>|>moved|class="(small )?note"/);
      }
      before = after;
    }
  }
});

test.each(Object.keys(SAMPLES))('%s without a change has no mark, and as a whole no id, key or Markdown', (scope) => {
  expect(shown(scope, SAMPLES[scope], SAMPLES[scope])).not.toMatch(/<del>|<ins>|"status"/);
  expect(shown(scope, undefined, SAMPLES[scope]).replaceAll(/<.*?>/g, ' ')).not.toMatch(/[_*#{]/);
});

test.each([
  ['FORMS', (it) => delete it.evaluation_forms[0].pass, ['85%'], ['80%']],
  ['FORMS', (it) => delete it.evaluation_forms[0].groups[0].questions[0].fatal, ['Yes'], ['No']],
  ['FORMS', (it) => (it.evaluation_forms[0].groups[1].title = 'Finish'), ['End'], ['Finish']],
  ['APPROVALS', (it) => delete it.exam.draw, ['5'], ['All']],
  ['SCRIPTS', (it) => delete it.queues, ['Orders'], ['All']],
  ['SCRIPTS', (it) => (it.text = it.text.replace('**who** you', 'who you all')), ['who'], ['who', 'all']],
  ['HOURS', (it) => delete it.calendars[0].open, ['Mon–Fri 08:00–18:00'], ['Never open']],
])('in %s, %s marks %j and %j', (scope, edit, removed, added) => {
  const html = edited(scope, edit);
  expect([marked(html, 'del'), marked(html, 'ins')]).toEqual([removed, added]);
});

const link = (to) => ({ title: 'Links', text: `See [prices](https://${to}.example).` });

test('another address behind the same words, another queue of the same name, and another id are all said', () => {
  expect(marked(shown('SCRIPTS', link('old'), link('new')), 'ins')).toEqual(['new']);
  expect(edited('SCRIPTS', (it) => (it.queues = ['que_b']))).toContain('although it reads the same');
  expect(edited('APPROVALS', (it) => (it.trial.id = 'trl_b'))).toContain('This is a new trial');
});

test('under an unknown key, an id becomes its name, and a word that only looks like an id stays', () => {
  const html = edited('WRAP_UP_CODES', (it) => (it.wrap_up_codes[0].shown_in = ['que_a', 'not_ready']));
  expect(html).toContain('Shown in');
  expect(marked(html, 'ins')).toEqual(['Orders', 'not_ready']);
});

test('only the entry that left its order has moved', () => {
  const html = edited('WRAP_UP_CODES', (it) => it.wrap_up_codes.push(it.wrap_up_codes.shift()));
  expect(html.match(/moved[^<]*/g)).toEqual(['moved from place 1 to 3']);
});
