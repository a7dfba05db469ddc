import { afterEach, beforeEach, expect, test, vi } from 'vitest';

import { Problem } from '../problem';
import { NUMBER_PAUSE_MS } from './longNumber';
import { RETRY_MS, WrapUpDrafts } from './wrapUpDrafts';

const OWNER = { agentId: 'agt_a', offerId: 'ofr_1', contactId: 'ctc_1', companyId: 'cmp_a' };
const ROUND_TRIP_MS = 100;
const settle = () => vi.advanceTimersByTimeAsync(RETRY_MS);

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

/** An agent-state with a slow line, and a browser profile whose tabs `tab()` opens. */
function world() {
  const state = { draft: { wrapUpCode: '', note: '' }, notes: [], failure: null, full: false };
  const late = async (act) => {
    await new Promise((resolve) => setTimeout(resolve, ROUND_TRIP_MS));
    if (state.failure) throw state.failure;
    return act();
  };
  const server = {
    read: () => late(() => state.draft),
    write: (_, draft) => late(() => (state.draft = draft)),
    addNote: async (_, note) => {
      state.notes.push(note);
      state.draft = { ...state.draft, note: '' };
    },
  };
  const items = new Map();
  const storage = {
    get length() {
      return items.size;
    },
    key: (index) => [...items.keys()][index],
    getItem: (key) => items.get(key) ?? null,
    removeItem: (key) => items.delete(key),
    setItem(key, value) {
      if (state.full) throw new Error('quota exceeded');
      items.set(key, value);
    },
  };
  return { state, tab: () => new WrapUpDrafts(server, storage) };
}

test('text that is typed during a save is neither erased nor left unsaved', async () => {
  const { state, tab } = world();
  const drafts = tab();
  await Promise.all([drafts.sync(OWNER), settle()]);
  for (const note of ['W', 'Wa', 'Wan', 'Want', 'Wants', 'Wants a', 'Wants a seat']) {
    drafts.edit(OWNER, { note });
    await vi.advanceTimersByTimeAsync(ROUND_TRIP_MS * 1.3);
    expect(drafts.view(OWNER.offerId).note).toBe(note);
  }
  await settle();
  expect(state.draft.note).toBe('Wants a seat');
  expect(drafts.view(OWNER.offerId).unsaved).toBe(false);
});

test('a number that may be part of a card is saved only after a pause', async () => {
  const { state, tab } = world();
  const drafts = tab();
  const saved = [];
  for (const note of ['Call +49 30 1234 5678', 'Card 4111 1111', 'Card 4111 1111 1111']) {
    drafts.edit(OWNER, { note });
    await settle();
    drafts.retry(OWNER.agentId);
    await settle();
    saved.push(state.draft.note);
  }
  expect(saved).toEqual(['Call +49 30 1234 5678', 'Card 4111 1111', 'Card 4111 1111']);
  await vi.advanceTimersByTimeAsync(NUMBER_PAUSE_MS);
  drafts.retry(OWNER.agentId);
  await settle();
  expect(state.draft.note).toBe('Card 4111 1111 1111');
});

test('an edit that failed is shown, and is saved after a reload', async () => {
  const { state, tab } = world();
  state.failure = new Problem(503, 'UNAVAILABLE', 'away');
  const before = tab();
  before.edit(OWNER, { wrapUpCode: 'sold' });
  await settle();
  expect(before.view(OWNER.offerId)).toMatchObject({ wrapUpCode: 'sold', unsaved: true, error: state.failure });
  state.failure = null;
  tab().retry(OWNER.agentId);
  await settle();
  expect(state.draft.wrapUpCode).toBe('sold');
});

test('a tab that changes one field keeps the other one as agent-state has it', async () => {
  const { state, tab } = world();
  const drafts = tab();
  void drafts.sync(OWNER);
  await settle();
  state.draft = { wrapUpCode: '', note: 'typed elsewhere' };
  drafts.edit(OWNER, { wrapUpCode: 'sold' });
  await settle();
  expect(state.draft).toEqual({ wrapUpCode: 'sold', note: 'typed elsewhere' });
});

test('a note that is typed while the saved one cannot be read is added to it', async () => {
  const { state, tab } = world();
  state.draft = { wrapUpCode: '', note: 'before the reload' };
  state.failure = new Problem(503, 'UNAVAILABLE', 'away');
  const drafts = tab();
  drafts.edit(OWNER, { note: 'after it' });
  await settle();
  state.failure = null;
  drafts.retry(OWNER.agentId);
  await settle();
  expect(state.draft.note).toBe('before the reload\nafter it');
});

test('an edit that comes after the end of the work is kept for its agent alone', async () => {
  const { state, tab } = world();
  state.failure = new Problem(409, 'NOT_TALKING', 'over');
  tab().edit(OWNER, { note: 'last words' });
  await settle();
  expect(tab().unsaved(OWNER.agentId)).toMatchObject([{ changes: { note: 'last words' }, tooLate: true }]);
  expect(tab().unsaved('agt_b')).toEqual([]);
});

test('the work does not end while its draft cannot be saved', async () => {
  const { state, tab } = world();
  const [drafts, end] = [tab(), vi.fn()];
  state.failure = new Problem(504, 'DEADLINE_EXCEEDED', 'late');
  drafts.edit(OWNER, { note: 'important' });
  await Promise.all([expect(drafts.saveThen(OWNER, end)).rejects.toBe(state.failure), settle()]);
  expect(end).not.toHaveBeenCalled();
});

test('during a rolling upgrade the note and the result go the old way', async () => {
  const { state, tab } = world();
  const [drafts, end] = [tab(), vi.fn()];
  state.failure = new Problem(409, 'FEATURE_LEVEL', 'not yet');
  drafts.edit(OWNER, { note: 'important', wrapUpCode: 'sold' });
  await Promise.all([drafts.saveThen(OWNER, end), settle()]);
  expect(state.notes).toEqual(['important']);
  expect(end).toHaveBeenCalledWith('sold');
});

test('a full storage does not stop saving', async () => {
  const { state, tab } = world();
  state.full = true;
  tab().edit(OWNER, { note: 'important' });
  await settle();
  expect(state.draft.note).toBe('important');
});
