/** Which figures of the model's agreement belong to a question in the form editor. */

import type { FormAgreement, ModelAgreement } from '../../api/quality/drafts';
import { same } from '../admin/changes/edits';
import { questionsOf, tidyQuestion, type DraftForm, type DraftQuestion } from '../quality/forms/model';

/** The server's figures, and the form that they are about. */
export interface Comparison extends FormAgreement {
  form: DraftForm;
}

/** The parts of a question that the model is given. */
function prompted(question: DraftQuestion) {
  const { text, guidance, answer, choices, points, optional } = tidyQuestion(question);
  return [text, guidance ?? '', answer ?? '', choices ?? [], points ?? 1, Boolean(optional)];
}

/** Undefined without comparisons, and after an edit that begins them again. */
export function figuresOf({ form, questions }: Comparison, question: DraftQuestion): ModelAgreement | undefined {
  const published = questionsOf(form).find((it) => it.key === question.key);
  if (!published || !same(prompted(published), prompted(question))) return undefined;
  return questions.find((it) => it.key === question.key && it.comparedCount > 0);
}

/** Why the server shows or hides a question's drafts. */
export function gateOf(it: ModelAgreement, comparedCountMin: number): 'shown' | 'few' | 'uniform' | 'low' {
  if (it.shown) return 'shown';
  if (it.comparedCount < comparedCountMin) return 'few';
  return it.kappaBasisPoints === undefined ? 'uniform' : 'low';
}
