import { expect, test } from 'vitest';

import { add, edited, merge, remove, savedItems, set, slug, wire } from './edits';

const saved = savedItems([{ kind: 'queue', key: 'que_a', companyId: 'cmp_a', json: '{"name":"A","wrap_up":"30s"}' }]);
const queue = saved.get('queue que_a');

test('an edit sends its keys with the values that the author first saw, and disappears when it leads back', () => {
  const edits = new Map();
  set(edits, queue, queue, { wrap_up: undefined });
  set(edits, { ...queue, value: { name: 'A', wrap_up: '40s' } }, queue, { wrap_up: '1m', priority: 2 });
  expect(wire(edits)).toMatchObject([
    { json: '{"wrap_up":"1m","priority":2}', previousJson: '{"wrap_up":"30s","priority":null}' },
  ]);
  expect(edited(queue, edits.get('queue que_a')).value).toEqual({ name: 'A', wrap_up: '1m', priority: 2 });
  set(edits, queue, queue, { wrap_up: '30s', priority: undefined });
  expect(edits.size).toBe(0);
});

test('an imported change joins a pending addition, and removing that leaves nothing', () => {
  const [edits, zoe] = [new Map(), { kind: 'agent', key: 'agt_zoe' }];
  add(edits, zoe, { name: 'Zoe' });
  merge(edits, saved, [{ ...zoe, companyId: '', change: 'CHANGE_KIND_CHANGED', json: '{"team":"tem_a"}' }]);
  expect(wire(edits)).toMatchObject([{ change: 'CHANGE_KIND_ADDED', json: '{"name":"Zoe","team":"tem_a"}' }]);
  remove(edits, zoe);
  expect(edits.size).toBe(0);
});

test.each([
  ['Zoë Groß', 'zoe-gross'],
  ['Горячая линия № 1', 'goryachaya-liniya-no-1'],
  ['  <b>  ', 'b'],
  ['客户', ''],
])('%s becomes the id %s', (name, id) => expect(slug(name)).toBe(id));
