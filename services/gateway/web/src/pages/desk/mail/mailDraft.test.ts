import { expect, test } from 'vitest';

import type { ThreadMessage } from '../../../api/desk/threads';
import { afterMailSent, EMPTY_DRAFT, EMPTY_MAIL } from '../thread/replyDrafts';
import { mailRequest, needsPin, newerMailNumber, recipientsOf, withAction, withEdits, withTab } from './mailDraft';

const [ANN, BOB, EVE] = ['ann@x.example', 'bob@x.example', 'eve@x.example'];
const SUGGESTION = { answeredNumber: '3', to: [ANN], cc: [BOB], bcc: [], quotation: '> Hi', files: [{}, {}] };

test('only unedited fields follow a newer mail, and typed text counts', () => {
  const mail = withEdits(withAction(EMPTY_MAIL, 'replyAll'), { cc: [], typed: { bcc: `${EVE}, ${BOB}; ann` } });
  const newer = { ...SUGGESTION, to: [BOB], cc: [ANN] };
  expect(recipientsOf(mail, newer)).toMatchObject({ to: [BOB], cc: [], bcc: [EVE], invalid: ['ann'] });
});

test('an added copy stays between Reply and Reply all, but not for another message', () => {
  const all = withAction(withEdits(EMPTY_MAIL, { cc: [EVE] }), 'replyAll', SUGGESTION);
  expect(all.reply.cc).toEqual([BOB, EVE]);
  expect(withAction(all, 'reply', SUGGESTION, '3').reply.cc).toEqual([EVE]);
  expect(withAction(all, 'reply', SUGGESTION, '1').reply).toEqual({ answeredNumber: '1' });
});

test('a forward keeps its message, and shares no recipient with the reply', () => {
  const begun = withAction(withEdits(EMPTY_MAIL, { to: [BOB] }), 'forward', SUGGESTION);
  expect([begun.forward.answeredNumber, recipientsOf(begun, SUGGESTION).all]).toEqual(['3', []]);
  const mail = withEdits(begun, { to: [EVE], removedFiles: [0] });
  const request = mailRequest({ mail, html: '<div>a</div>' }, SUGGESTION);
  expect(request.mail).toMatchObject({ to: [EVE], html: '', forward: true, forwardedFileIndex: [1] });
  expect(recipientsOf(withAction(mail, 'reply', SUGGESTION), SUGGESTION).all).toEqual([BOB]);
});

test('a reply and a forward keep their own text and files, also when the other is sent', () => {
  const body = { reply: 'Dear Ann', html: '<b>Dear Ann</b>', files: [new File([], 'a.txt')] };
  const opened = withTab({ ...withTab(EMPTY_DRAFT, 'replyAll'), ...body }, 'forward', SUGGESTION);
  expect(opened).toMatchObject({ reply: '', html: '', files: [] });
  expect(afterMailSent(opened)).toMatchObject({ ...body, mail: { action: 'replyAll' } });
  const back = withTab({ ...opened, reply: 'Dear Eve' }, 'reply');
  expect(back).toMatchObject(body);
  const again = withTab({ ...back, ...afterMailSent(back) }, 'forward', { ...SUGGESTION, answeredNumber: '5' });
  expect(again).toMatchObject({ reply: 'Dear Eve', files: [], mail: { forward: { answeredNumber: '3' } } });
});

test('any edit pins the message, and a change of the tab does not', () => {
  expect(needsPin(withTab(EMPTY_DRAFT, 'replyAll', SUGGESTION))).toBe(false);
  const edits = [
    { reply: 'a' },
    { mail: withEdits(EMPTY_MAIL, { subject: '' }) },
    { mail: { ...EMPTY_MAIL, quoted: false } },
  ];
  for (const edit of edits) expect(needsPin({ ...EMPTY_DRAFT, ...edit })).toBe(true);
});

test('only a later e-mail of the customer is offered, and only to a pinned reply', () => {
  const messages = [
    { number: '10', kind: 'MESSAGE_KIND_CUSTOMER', content: { attributes: [] } },
    { number: '11', kind: 'MESSAGE_KIND_CUSTOMER', content: { attributes: [{ key: 'third_party' }] } },
    { number: '12', kind: 'MESSAGE_KIND_NOTE', content: { attributes: [] } },
  ] as ThreadMessage[];
  const offered = (answeredNumber: string) => newerMailNumber(withEdits(EMPTY_MAIL, { answeredNumber }), messages);
  expect(['0', '9', '10'].map(offered)).toEqual([undefined, '10', undefined]);
});
