/** Edits of a form. Each returns a new form. */

import { newKey, questionsOf, type DraftForm, type DraftGroup, type DraftQuestion } from './model';

export type Direction = -1 | 1;

export const blankQuestion = (): DraftQuestion => ({ key: newKey(), text: '' });

export const editGroup = (form: DraftForm, at: number, patch: Partial<DraftGroup>): DraftForm => ({
  ...form,
  groups: form.groups.map((it, index) => (index === at ? { ...it, ...patch } : it)),
});

const flatMapQuestions = (form: DraftForm, change: (it: DraftQuestion) => DraftQuestion | DraftQuestion[]) => ({
  ...form,
  groups: form.groups.map((it) => ({ ...it, questions: it.questions.flatMap(change) })),
});

export function editQuestion(form: DraftForm, key: string, patch: Partial<DraftQuestion>): DraftForm {
  const first = patch.answer === 'choice' && { choices: [1, 0].map((points) => ({ text: '', points })) };
  return flatMapQuestions(form, (it) => (it.key === key ? { ...first, ...it, ...patch } : it));
}

/** Adds a choice with the lowest points that no other has. */
export function addChoice({ choices = [] }: DraftQuestion): Partial<DraftQuestion> {
  const taken = new Set(choices.map((it) => it.points ?? 0));
  let points = 0;
  while (taken.has(points)) points++;
  return { choices: [...choices, { text: '', points }] };
}

export const appendQuestion = (form: DraftForm, at: number, question: DraftQuestion): DraftForm =>
  editGroup(form, at, { questions: [...(form.groups[at]?.questions ?? []), question] });

export const insertQuestion = (form: DraftForm, afterKey: string, question: DraftQuestion): DraftForm =>
  flatMapQuestions(form, (it) => (it.key === afterKey ? [it, question] : it));

/** A question whose condition was removed is always asked. */
function withoutLostConditions(form: DraftForm): DraftForm {
  const keys = new Set(questionsOf(form).map((it) => it.key));
  return flatMapQuestions(form, (it) => {
    const { if_yes, if_no, ...always } = it;
    return keys.has(if_yes ?? if_no ?? '') ? it : always;
  });
}

export const removeQuestion = (form: DraftForm, key: string): DraftForm =>
  withoutLostConditions(flatMapQuestions(form, (it) => (it.key === key ? [] : it)));

export const removeGroup = (form: DraftForm, at: number): DraftForm =>
  withoutLostConditions({ ...form, groups: form.groups.toSpliced(at, 1) });

function swapped<T>(list: T[], at: number, step: Direction): T[] | undefined {
  const [one, other] = [list[at], list[at + step]];
  return one && other ? list.with(at, other).with(at + step, one) : undefined;
}

/** Undefined at either end of the form. */
export function moveGroup(form: DraftForm, at: number, step: Direction): DraftForm | undefined {
  const groups = swapped(form.groups, at, step);
  return groups && { ...form, groups };
}

/** From the edge of its section a question goes into the next one. Undefined at either end of the form. */
export function moveQuestion(form: DraftForm, key: string, step: Direction): DraftForm | undefined {
  const at = form.groups.findIndex((it) => it.questions.some((question) => question.key === key));
  const [own = [], next] = [form.groups[at]?.questions, form.groups[at + step]?.questions];
  const index = own.findIndex((it) => it.key === key);
  const questions = swapped(own, index, step);
  if (questions) return editGroup(form, at, { questions });
  const moved = own[index];
  if (!moved || !next) return undefined;
  const left = editGroup(form, at, { questions: own.toSpliced(index, 1) });
  return editGroup(left, at + step, { questions: step > 0 ? [moved, ...next] : [...next, moved] });
}

/** The list with one form replaced, added or, without `form`, deleted. */
export function replaced(forms: DraftForm[], id: string, form: DraftForm | undefined): DraftForm[] {
  const at = forms.findIndex((it) => it.id === id);
  return forms.toSpliced(at < 0 ? forms.length : at, 1, ...(form ? [form] : []));
}
