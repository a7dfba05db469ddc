/** An evaluation form with the keys of the operator's document, and how two of them compare. */

import { same, slug, type Fields } from '../../admin/changes/edits';

export type DraftChoice = { text: string; points?: number };
export type DraftQuestion = {
  key: string;
  text: string;
  answer?: 'yes' | 'no' | 'scale' | 'choice';
  choices?: DraftChoice[];
  guidance?: string;
  points?: number;
  optional?: boolean;
  critical?: string;
  fatal?: boolean;
  if_yes?: string;
  if_no?: string;
};
export type DraftGroup = { title: string; weight?: number; questions: DraftQuestion[] };
export type DraftForm = {
  id: string;
  title: string;
  queues?: string[];
  weights?: string;
  pass?: string;
  /** A text while no number is typed, which the server refuses at this field. */
  sample?: number | string;
  groups: DraftGroup[];
};

export const FORM_DEFAULTS = { pass: '80 %', sample: 2 };
export const GROUP_DEFAULTS = { weight: 1 };
export const QUESTION_DEFAULTS = { answer: 'yes', points: 1, guidance: '' };

export const formsIn = (settings: Fields): DraftForm[] => (settings.evaluation_forms ?? []) as DraftForm[];

export const questionsOf = (form: DraftForm | undefined): DraftQuestion[] =>
  form?.groups.flatMap((it) => it.questions) ?? [];

const random = () => Array.from(crypto.getRandomValues(new Uint8Array(8)), (it) => (it % 36).toString(36)).join('');

/** Ids are unique across clients. Evaluations refer to a deleted form's id, so it is never used again. */
export const newFormId = (company: string): string => `frm_${slug(company.replace(/^cmp_/, ''))}-${random()}`;

export const newKey = (): string => `q-${random()}`;

const without = <T extends Fields>(defaults: Fields, of: T): T =>
  Object.fromEntries(Object.entries(of).filter(([key, it]) => it !== undefined && it !== defaults[key])) as T;

/** A draft keeps the values of other kinds of answer, so that trying a kind loses nothing. */
export const tidyQuestion = (it: DraftQuestion): DraftQuestion =>
  without(QUESTION_DEFAULTS, {
    ...it,
    choices: it.answer === 'choice' ? it.choices?.map(({ text, points = 0 }) => ({ text, points })) : undefined,
    points: it.answer === 'choice' ? undefined : it.points,
    critical: it.answer === 'scale' ? undefined : it.critical,
    guidance: it.guidance?.trim() ? it.guidance : undefined,
  });

const tidyGroup = (it: DraftGroup) => without(GROUP_DEFAULTS, { ...it, questions: it.questions.map(tidyQuestion) });

/** The form as the server would print it: without defaults. */
export const tidy = (form: DraftForm): DraftForm =>
  without(FORM_DEFAULTS, { ...form, groups: form.groups.map(tidyGroup) });

/** For each section, the saved one that it comes from. A section has no key, so its title or else a question identifies it. */
export function savedGroups(form: DraftForm, saved: DraftForm | undefined): (DraftGroup | undefined)[] {
  const free = new Set(saved?.groups);
  const take = (test: (it: DraftGroup) => boolean) => {
    const found = [...free].find(test);
    if (found) free.delete(found);
    return found;
  };
  const byTitle = form.groups.map(({ title }) => take((it) => it.title === title));
  return form.groups.map(
    ({ questions }, at) =>
      byTitle[at] ?? take((it) => it.questions.some(({ key }) => questions.some((other) => other.key === key))),
  );
}

/** Each changed setting, section and question counts once, and so does a new order. Both forms are tidy. */
export function changeCount(form: DraftForm, saved: DraftForm | undefined): number {
  if (same(form, saved)) return 0;
  if (!saved) return 1;
  const [origins, before, after] = [savedGroups(form, saved), questionsOf(saved), questionsOf(form)];
  const kept = new Set(after.map((it) => it.key).filter((key) => before.some((it) => it.key === key)));
  const order = ({ groups }: DraftForm) =>
    groups.map((it) => it.questions.map(({ key }) => key).filter((key) => kept.has(key))).filter((it) => it.length > 0);
  const changes = [
    ...(['title', 'queues', 'weights', 'pass', 'sample'] as const).map((key) => !same(form[key], saved[key])),
    ...form.groups.map((it, at) => it.title !== origins[at]?.title || it.weight !== origins[at].weight),
    ...saved.groups.map((it) => !origins.includes(it)),
    ...after.map((it) => !before.some((old) => same(it, old))),
    ...before.map((it) => !kept.has(it.key)),
    !same(order(form), order(saved)),
  ];
  return Math.max(1, changes.filter(Boolean).length);
}
