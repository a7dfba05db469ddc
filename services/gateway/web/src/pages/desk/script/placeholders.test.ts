import { expect, test } from 'vitest';

import { fill } from './placeholders';

const values = new Map(Object.entries({ 'lead.город': 'Тверь', agent: 'Vera', seats: '', note: '{{agent}} $&' }));

test.each([
  ['{{ agent }} calls {{lead.Город}}', 'Vera calls Тверь'],
  ['{{seats}} seats for {{lead.name}}', '… seats for …'],
  ['{{note}}', '{{agent}} $&'],
  ['Template {{1}}', 'Template {{1}}'],
])('%s is read as %s', (text, expected) => expect(fill(text, values)).toBe(expected));
