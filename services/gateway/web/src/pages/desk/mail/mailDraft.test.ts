import { expect, test } from 'vitest';

import { EMPTY_MAIL } from '../thread/replyDrafts';
import { mailRequest, recipientsOf, withAction, withEdits } from './mailDraft';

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
