import { expect, test, vi } from 'vitest';

vi.stubGlobal('sessionStorage', { getItem: () => null, setItem() {}, removeItem() {} });
const { credentialsIn, session } = await import('./key');

test.each([
  ['http://127.0.0.1:7400/#key=abc', 'abc', true],
  ['http://localhost/cmp_a/live?key=abc', 'abc', true],
  ['http://[::1]:80/#key=a%2Bb', 'a+b', true],
  ['https://portal.example/#key=abc', 'abc', false],
  ['https://portal.example/?key=abc', 'abc', false],
  ['https://127.0.0.1.example/#key=abc', 'abc', false],
  ['https://localhost@portal.example/?key=abc', 'abc', false],
  ['http://127.0.0.1/?key=', null, true],
  ['http://127.0.0.1/', null, true],
])('the key in %s is %s, and signs in without a question: %s', (address, key, trusted) => {
  expect(credentialsIn(new URL(address))).toMatchObject({ key, trusted });
});

test.each([
  ['http://127.0.0.1:7400/#link=once', 'once'],
  ['https://portal.example/#link=once', null],
  ['http://127.0.0.1/?link=once', null],
])('the link in %s is %s', (address, link) => expect(credentialsIn(new URL(address)).link).toBe(link));

test('only what is in use can be refused', () => {
  session.enter('old');
  const old = session.now();
  session.enter('new');
  session.refuse(old);
  expect(session.now()).toEqual({ by: 'key', key: 'new', refused: null });
  session.refuse(session.now());
  expect(session.now()).toEqual({ by: null, key: null, refused: 'key' });
});

test('a cookie that never was good ends in silence, one that was is said to have ended', () => {
  for (const met of [false, true]) {
    session.enterByCookie();
    if (met) session.meet(session.now());
    session.refuse(session.now());
    expect(session.now()).toEqual({ by: null, key: null, refused: met ? 'cookie' : null });
  }
});
