import { expect, test } from 'vitest';

import { asSheet } from './copy';
import { billingMonths, counted, phases } from './contacts/seconds';
import { outcomeId } from './contacts/outcome';
import { story } from './contacts/story';
import { tallyOf } from './figures/tally';

test('figures of a report are a tally too, and every call has one outcome', () => {
  const of = tallyOf({
    enteredCount: '20',
    answeredCount: '14',
    abandonedCount: '3',
    left: [
      { reason: 'callback', visitCount: '1' },
      { reason: 'closed', visitCount: '1' },
    ],
    waitingCount: '1',
    waitMsMax: '45000',
    metrics: [
      { metric: 'service_level', variant: 'of_entered', numerator: '1', denominator: '20' },
      { metric: 'service_level', variant: 'genesys', numerator: '12', denominator: '17' },
    ],
  });
  expect(of.entered).toBe(of.inTime + of.later + of.abandoned + of.left + of.waiting);
  expect(of.serviceLevel).toBeCloseTo(12 / 17);
});

test('the service level is the agreed one, and outcomes stay split at the threshold', () => {
  const of = tallyOf({
    left: [],
    metrics: [{ metric: 'service_level', variant: 'genesys', numerator: '12', denominator: '17' }],
    serviceLevel: { metric: 'service_level', variant: 'amazon_connect', numerator: '15', denominator: '20' },
  });
  expect(of).toMatchObject({ serviceLevel: 0.75, served: 15, counted: 20, inTime: 12 });
});

test('of nothing there is no ratio', () => {
  expect(tallyOf()).toMatchObject({ entered: 0, serviceLevel: null, transferRate: null, longestWaitMs: null });
});

const fact = (name, second, more = {}) => ({
  eventId: `evt_${second}`,
  name,
  occurredAtMs: String(second * 1000),
  ...more,
});
const span = (from, to) => ({ from: from * 1000, to: to * 1000 });
const INBOUND = { channel: 'voice', origin: 'inbound' };
const call = [
  fact('ContactArrived', 0),
  fact('ContactQueueRequested', 4),
  fact('ContactConnected', 12),
  fact('LegHeld', 98),
  fact('LegRetrieved', 129),
  fact('ContactDisconnected', 200),
  fact('ContactEnded', 200),
  fact('WrapUpStarted', 200),
  fact('WrapUpEnded', 230),
];
const transfer = [
  fact('ContactConnected', 0),
  fact('LegHeld', 10),
  fact('ConsultationRequested', 10),
  fact('ConsultationBegan', 12),
  fact('ContactJoined', 30, { agentId: 'agt_b' }),
  fact('ContactTransferred', 30, { otherAgentId: 'agt_b' }),
  fact('ContactDisconnected', 30),
  fact('WrapUpStarted', 30),
  fact('WrapUpEnded', 40),
  fact('ContactEnded', 90),
];
const drawn = (facts, now) => phases(facts, now).map(({ kind, from, to }) => `${kind} ${from / 1000}-${to / 1000}`);

test('every second of a call is one thing, up to now while it lasts', () => {
  expect(drawn(call, 999_000)).toEqual([
    'greeting 0-4',
    'waiting 4-12',
    'talking 12-98',
    'hold 98-129',
    'talking 129-200',
    'after 200-230',
  ]);
  expect(drawn(call.slice(0, 2), 9000).at(-1)).toBe('waiting 4-9');
});

test('after a transfer the conversation goes on during the first agent’s wrap-up', () => {
  expect(drawn(transfer, 999_000)).toEqual(['talking 0-10', 'hold 10-30', 'talking 30-90']);
});

test('the time with a voice bot is a phase of its own, which ends with the call at the latest', () => {
  const begun = [fact('ContactArrived', 0), fact('BotStarted', 2)];
  const resolved = [...begun, fact('BotEnded', 14), fact('ContactEnded', 16)];
  expect(drawn(resolved, 999_000)).toEqual(['greeting 0-2', 'bot 2-14', 'greeting 14-16']);
  expect(drawn([...begun, fact('ContactEnded', 9), fact('BotEnded', 9)], 999_000).at(-1)).toBe('bot 2-9');
});

test('a scheduled callback is drawn from when it is due', () => {
  const scheduled = [fact('ContactArrived', 0), fact('CallbackPromised', 0)];
  expect(drawn(scheduled, 999_000)).toEqual([]);
  expect(drawn([...scheduled, fact('ContactQueueRequested', 900)], 999_000)).toEqual(['waiting 900-999']);
});

test('an item draws the seconds that its price counts, and none that are not known', () => {
  const item = { causeEventIds: ['evt_12', 'evt_230'], measuredMs: '188000' };
  const parts = [span(98, 129), span(12, 98), span(129, 200)].map(({ from, to }) => ({
    fromMs: `${from}`,
    toMs: `${to}`,
  }));
  expect(counted({ ...item, breakdown: { counted: parts } }, call)).toEqual([span(12, 200)]);
  expect(counted({ ...item, causeEventIds: ['evt_12', 'evt_200'] }, call)).toEqual([span(12, 200)]);
  expect([counted(item, call), counted(item, [])]).toEqual([[], []]);
});

test('a story marks where the charge begins, pauses and ends', () => {
  const marked = story(call, INBOUND, [span(12, 98), span(129, 200)]).filter((it) => it.charge);
  expect(marked.map((it) => [it.fact.name, it.charge])).toEqual([
    ['ContactConnected', 'story.chargeBegins'],
    ['LegHeld', 'story.chargePauses'],
    ['LegRetrieved', 'story.chargeResumes'],
    ['ContactDisconnected', 'story.chargeEnds'],
  ]);
});

const told = (facts) => story(facts.slice(2, 6), INBOUND, []).map((it) => it.id);

const queued = (...names) =>
  story(
    names.map((name) => Object.assign({}, call[0], { name })),
    INBOUND,
    [],
  );

test('a story says once that a call was queued, also when it was imported', () => {
  expect(queued('ContactQueueRequested').map((it) => it.id)).toEqual(['story.queued']);
  expect(queued('ContactQueueRequested', 'ContactQueued').map((it) => it.fact.name)).toEqual(['ContactQueued']);
});

test('a story tells each verdict of answering machine detection, and omits one that it does not know', () => {
  const facts = ['person', 'machine', 'unknown', 'fax'].map((verdict) =>
    Object.assign({}, call[0], { name: 'AnswerClassified', text: `machine detection says: ${verdict}` }),
  );
  const sentences = story(facts, INBOUND, []).map((it) => it.id);
  expect(sentences).toEqual(['story.detectedPerson', 'story.detectedMachine', 'story.detectedSilence']);
});

test.each([
  ['resolved', 'story.botResolved', undefined],
  ['zero out', 'story.botZeroOut', undefined],
  ['failed (no connection: refused (os error 111))', 'story.botFailed', 'no connection: refused (os error 111)'],
  ['something new', 'fact.BotEnded', undefined],
])('a story tells the end of a bot’s conversation: %s', (end, id, failure) => {
  const ended = fact('BotEnded', 12, { text: `left the bot after 12.0 s: ${end}` });
  expect(story([ended], INBOUND, [])).toEqual([{ fact: ended, id, failure }]);
});

test('a call that goes on to a queue or to voicemail is not resolved by its bot', () => {
  const ended = {
    endedAtMs: '14000',
    cause: 'flowed_out',
    botConversations: [{ outcome: 'resolved' }],
    queueSegments: [],
  };
  expect(outcomeId(ended)).toBe('cause.botResolved');
  for (const more of [{ queueSegments: [{}] }, { voicemailMs: '0' }, { botConversations: [{ outcome: 'silence' }] }])
    expect(outcomeId({ ...ended, ...more })).toBe('cause.flowedOut');
});

test('story and timeline tell an interpreter apart from a consulted number', () => {
  const steps = ['OutsideCalled', 'OutsideConnected', 'ContactJoined', 'OutsideDisconnected'];
  const facts = [
    fact('ContactConnected', 1),
    fact('OutsideCalled', 2),
    fact('OutsideFailed', 3),
    ...[10, 20].flatMap((second) => steps.map((name, index) => fact(name, second + 2 * index))),
    fact('ContactEnded', 30),
  ];
  const interpreterCalls = [
    { language: 'uk', calledAtMs: '2000', answeredAtMs: '0', joinedAtMs: '0', endedAtMs: '3000' },
    { language: 'es', calledAtMs: '10000', answeredAtMs: '12000', joinedAtMs: '14000', endedAtMs: '16000' },
  ];
  const sentences = story(facts, { ...INBOUND, interpreterCalls }, [span(14, 16)]).slice(1, -1);
  expect(sentences.map((it) => [it.id, it.language, it.charge].join(' ').trim())).toEqual([
    'interpreter.called uk',
    'interpreter.failed uk',
    'interpreter.called es',
    'interpreter.answered es',
    'interpreter.joined es story.chargeBegins',
    'interpreter.ended es story.chargeEnds',
    'story.outside',
    'story.joinedExternal',
  ]);
  expect(phases(facts, 0, interpreterCalls)).toEqual([
    { kind: 'talking', ...span(1, 14) },
    { kind: 'interpreter', ...span(14, 16) },
    { kind: 'talking', ...span(16, 30) },
  ]);
});

test('a story tells a consultation and transfer apart from a takeover', () => {
  expect(told(transfer)).toEqual(['story.consults', 'story.consulted', 'story.joined', 'story.transferred']);
  const takeover = transfer.map((it) => Object.assign({ takenOver: true }, it));
  expect(told(takeover)).toEqual(['story.takesOver', 'story.joined']);
});

test.each([
  ['2026-11-15T12:00Z', '2026-11-15T12:05Z', ['2026-11']],
  ['2026-12-31T22:58Z', '2026-12-31T23:03Z', ['2026-12', '2027-01']],
  ['2026-10-20T12:00Z', '2026-12-02T12:00Z', ['2026-10', '2026-11', '2026-12']],
])('work from %s to %s can be billed in %s', (from, to, months) => {
  expect(billingMonths({ from: Date.parse(from), to: Date.parse(to) })).toEqual(months);
});

test('a spreadsheet takes names for text, and numbers for numbers', () => {
  const rows = [
    ['=1+1', 5],
    ['@SUM(A1)', -3],
    ['a\tb\nc', 0],
    [' +49', 1],
  ];
  expect(asSheet(rows)).toBe("'=1+1\t5\n'@SUM(A1)\t-3\na b c\t0\n' +49\t1");
});
