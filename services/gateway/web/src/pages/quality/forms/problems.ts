/** Puts the server's problems at the editor's fields, in the editor's words. */

import type { FormProblem } from '../../../api/quality/forms';
import type { MessageId } from '../../../i18n/languages';

const SECOND_DEFAULT = /^an earlier entry has no `queues`/;
const SHARED_QUEUE = /^(?<queue>que_\S+) is listed twice/;

/** The server's sentences name keys of the document, which this page hides. Any other sentence is shown as it is. */
const WORDING: [RegExp, MessageId][] = [
  [/^expected 1 to \d+ characters, not 0$/, 'forms.problem.empty'],
  [/^expected \d+ to (?<most>\d+) characters/, 'forms.problem.long'],
  [/^expected (?<least>\d+) to (?<most>\d+) choices/, 'forms.problem.choices'],
  [/^expected (?<least>\d+) to (?<most>\d+) groups/, 'forms.problem.groups'],
  [/^expected \d+ to (?<most>\d+) questions/, 'forms.problem.questions'],
  [/^expected (?<least>\d+) to (?<most>\d+) (points|as the weight|contacts)/, 'forms.problem.range'],
  [/^expected a whole number/, 'forms.problem.number'],
  [/^a group needs a question/, 'forms.problem.noQuestion'],
  [/^an earlier choice has the same points/, 'forms.problem.samePoints'],
  [/^no yes\/no question/, 'forms.problem.condition'],
  [/^a score is at most|is not a percentage/, 'forms.problem.percent'],
  [SECOND_DEFAULT, 'forms.problem.secondDefault'],
  [SHARED_QUEUE, 'forms.problem.sharedQueue'],
];

export function worded(reason: string, t: (id: MessageId, values?: Record<string, string>) => string): string {
  const [pattern, id] = WORDING.find(([it]) => it.test(reason)) ?? [];
  return pattern && id ? t(id, { ...pattern.exec(reason)?.groups }) : reason;
}

/** The problems at or inside a place, with their fields relative to it. */
export const inside = (problems: FormProblem[], place: string): FormProblem[] =>
  problems
    .filter(({ field }) => field === place || field.startsWith(`${place}.`))
    .map(({ field, reason }) => ({ field: field.slice(place.length + 1), reason }));

/** The problems of a list of forms, as those of the form at `index`. What lies outside it belongs to no field. */
export const problemsOfForm = (problems: FormProblem[], index: number): FormProblem[] =>
  problems.map((it) => {
    // The server reports an overlap at the later of two forms, whichever was changed.
    if (SECOND_DEFAULT.test(it.reason) || SHARED_QUEUE.test(it.reason)) return { field: 'queues', reason: it.reason };
    return inside([it], `evaluation_forms[${index}]`)[0] ?? { field: '', reason: it.reason };
  });
