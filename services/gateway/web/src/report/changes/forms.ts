/** How evaluation forms read. The defaults are those of crates/document/src/schema/quality.rs. */

import { partsOf, textOf } from './json';
import type { Key, Place, Shape, Wording } from './shape';

/** The text of the question with this key, in the form around a question. */
function questionText(key: string, [, , form]: Place): string {
  const questions = partsOf(form?.groups).flatMap((it) => partsOf(it.questions));
  return textOf(questions.find((it) => it.key === key)?.text) || key;
}

function bestPoints([question]: Place): number {
  const choices = partsOf(question?.choices);
  return choices.length > 0 ? Math.max(...choices.map((it) => Number(it.points ?? 0))) : 1;
}

export function formsShape({ t, name, label, percent }: Wording): Shape {
  const title: Key = { label: label('name'), text: 'plain' };
  const text: Key = { label: label('text'), text: 'plain' };
  const id: Key = { label: '', replaced: t('changes.replaced') };
  const points = t('changes.form.points');
  const errorClass = (it: string) =>
    /^(customer|business|compliance)$/.test(it) ? t('scoring.critical', { kind: it.toUpperCase() }) : it;
  const choice: Shape = { title: 'text', unfolded: true, keys: { text, points: { label: points, fallback: 0 } } };
  const question: Shape = {
    identity: 'key',
    title: 'text',
    keys: {
      key: id,
      text,
      guidance: { label: t('changes.form.guidance'), text: 'plain' },
      answer: { label: t('changes.form.answer'), fallback: 'yes', show: (word) => t('changes.form.answers', { word }) },
      points: { label: points, fallback: bestPoints },
      optional: { label: t('changes.form.optional'), fallback: false },
      critical: { label: t('changes.form.critical'), show: errorClass },
      fatal: { label: t('changes.form.fatal'), fallback: false },
      if_yes: { label: t('changes.form.ifYes'), show: questionText },
      if_no: { label: t('changes.form.ifNo'), show: questionText },
      choices: { label: t('changes.form.choice'), part: choice },
    },
  };
  const group: Shape = {
    title: 'title',
    keys: {
      title,
      weight: { label: label('weight'), fallback: 1 },
      questions: { label: t('changes.form.question'), part: question },
    },
  };
  const form: Shape = {
    identity: 'id',
    title: 'title',
    keys: {
      id,
      title,
      queues: { label: t('changes.queues'), none: t('changes.form.anyQueue'), show: name },
      weights: {
        label: t('changes.form.weights'),
        fallback: 'multipliers',
        show: (word) => t('changes.form.weightsAre', { word }),
      },
      pass: { label: label('pass_mark'), fallback: '80 %', show: percent },
      sample: { label: t('changes.form.sample'), fallback: 2 },
      groups: { label: t('changes.form.group'), part: group },
    },
  };
  return { keys: { evaluation_forms: { label: t('changes.form'), part: form } } };
}
