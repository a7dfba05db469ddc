import { useQueryClient } from '@tanstack/react-query';

import { Problem } from '../../../api/problem';
import type { FormProblem } from '../../../api/quality/forms';
import { changeSettings, settingsQuery } from '../../../api/settings';
import { useText } from '../../../i18n/text';
import { Refusal } from '../../../parts/Why';
import { same, type Fields } from '../../admin/changes/edits';
import { replaced } from './edits';
import { formsIn, type DraftForm } from './model';
import { problemsOfForm } from './problems';

const ATTEMPT_COUNT_MAX = 3;

interface FormChange {
  id: string;
  /** The form as the author saw it; undefined for a new one. */
  base: DraftForm | undefined;
  /** Undefined deletes the form. */
  form: DraftForm | undefined;
  comment?: string;
}

/** Replaces one form in the server's newest list, unless another person has changed that form. Resolves to the problems. */
export function useSave(company: string): (change: FormChange) => Promise<FormProblem[]> {
  const t = useText();
  const queries = useQueryClient();
  const query = settingsQuery('quality', company);
  return async ({ id, base, form, comment }) => {
    for (let attempt = 1; ; attempt++) {
      const { json } = await queries.fetchQuery({ ...query, staleTime: 0 });
      const before = formsIn(JSON.parse(json) as Fields);
      const newest = before.find((it) => it.id === id);
      if (!same(newest, base) && !same(newest, form)) throw new Refusal(t('forms.notSaved'));
      const after = replaced(before, id, form);
      const [previous, fields] = [before, after].map((it) => ({ evaluation_forms: it.length > 0 ? it : null }));
      try {
        const { problems } = await changeSettings('quality', company, {
          fields: fields!,
          previous: previous!,
          comment,
        });
        if (problems.length === 0) await queries.invalidateQueries(query);
        const index = after.findIndex((it) => it.id === id);
        return problemsOfForm(problems, index);
      } catch (error) {
        // The list changed between the read and the write, perhaps in another form.
        const raced = error instanceof Problem && error.reason === 'SETTINGS_CHANGED';
        if (!raced || attempt === ATTEMPT_COUNT_MAX) throw error;
      }
    }
  };
}
