import { expect, test } from 'vitest';

import { languageChoices } from './languageChoices';

const NAMES = { und: 'Other language', es: 'Spanish', uk: 'Ukrainian', zh: 'Chinese' };
const lingua = { lineId: 'itp_a', name: 'Lingua', languages: ['und', 'uk', 'es', 'zh'] };
const voce = { lineId: 'itp_b', name: 'Voce', languages: ['es'] };

test.each([
  ['', [lingua, voce], ['zh itp_a', 'es itp_a', 'es itp_b', 'uk itp_a', 'und itp_a']],
  ['ES ', [lingua], ['es itp_a', 'zh itp_a']],
  ['span voce', [lingua, voce], ['es itp_b']],
  ['lingua', [lingua], []],
])('the search “%s” lists its languages in order', (search, lines, found) => {
  const choices = languageChoices(lines, (tag) => NAMES[tag], search);
  expect(choices.map((it) => `${it.language} ${it.lineId}`)).toEqual(found);
});
