import { readFileSync } from 'node:fs';

import { expect, test } from 'vitest';

import { factText } from './factText';

const read = (path) => readFileSync(new URL(path, import.meta.url), 'utf8');

/** The kinds of a log's facts that name a contact. */
function kindsOf(log) {
  const [variants] = /^ {4}pub enum \w+Fact \{.*?^ {4}\}/ms.exec(
    read(`../../../../../../crates/model/src/facts/${log}.rs`),
  );
  return variants
    .split(/\n {8}(?=[A-Z])/)
    .filter((it) => /\bcontact_id:/.test(it))
    .map((it) => /\w+/.exec(it)[0]);
}

test('each kind of fact that reporting keeps of a contact has a Russian name', () => {
  const names = Object.entries(JSON.parse(read('../../i18n/facts/ru.json'))).filter(([id]) => id.startsWith('fact.'));
  const kinds = ['contacts', 'routing', 'agents', 'billing'].flatMap(kindsOf);
  expect(names.map(([id]) => id).toSorted()).toEqual(kinds.map((it) => `fact.${it}`).toSorted());
  expect(names.filter(([, name]) => /[a-z]/i.test(name))).toEqual([]);
});

test.each([
  ['until 00:00:10.100', 'until [2026-05-02T00:00:10.100Z]'],
  ['since 23:59:00.000', 'since [2026-05-01T23:59:00.000Z]'],
  ['from 2026-05-03T10:00:00.000Z on', 'from 2026-05-03T10:00:00.000Z on'],
  ['left que_…port as ofr_…port', 'left que_second-line-technical-support as ofr_…port'],
  ['agt_…nova consults agt_…nova', 'agt_…nova consults agt_…nova'],
])('just before midnight, “%s” reads “%s”', (text, expected) => {
  const fact = {
    text,
    occurredAtMs: String(Date.parse('2026-05-01T23:59:55Z')),
    agentId: 'agt_aleksandra-konstantinova',
    otherAgentId: 'agt_anastasiya-ovchinnikova-ivanova',
    queueId: 'que_second-line-technical-support',
  };
  expect(factText(fact, (ms) => `[${new Date(ms).toISOString()}]`)).toBe(expected);
});
