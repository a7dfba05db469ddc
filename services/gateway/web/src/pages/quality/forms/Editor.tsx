import { useMutation, useQuery } from '@tanstack/react-query';
import { lazy, Suspense, type ReactNode } from 'react';

import { useNames } from '../../../api/names';
import { previewQuery } from '../../../api/quality/forms';
import { useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { Failed, Refusal } from '../../../parts/Why';
import { FieldSourceContext, useSettled } from '../../admin/changes/context';
import { same } from '../../admin/changes/edits';
import { useComparison } from '../../drafts/Agreement';
import { Tag } from './fields';
import { FormSettings } from './FormSettings';
import { changeCount, tidy, type DraftForm } from './model';
import { Preview } from './Preview';
import { worded } from './problems';
import { Sections } from './Sections';
import type { Draft, KeepDraft } from './useDrafts';
import { useSave } from './useSave';

// The dialogs weigh half of what a page may, so they follow the form.
const Action = lazy(() => import('../../../parts/Action').then((it) => ({ default: it.Action })));
const Publish = lazy(() => import('./Publish').then((it) => ({ default: it.Publish })));
const FormChanges = lazy(() => import('./Publish').then((it) => ({ default: it.FormChanges })));

interface Props {
  company: string;
  /** The draft if there is one, and else the server's form. */
  form: DraftForm;
  draft: Draft | undefined;
  /** The server's newest form; undefined when it is new or deleted. */
  newest: DraftForm | undefined;
  needsApproval: boolean;
  keep: KeepDraft;
  duplicate: () => void;
  /** What stands above the form. */
  children: ReactNode;
}

const listOf = (form: DraftForm | undefined) => (form ? [form] : []);

/** One form beside its preview. */
export function Editor({ company, form, draft, newest, needsApproval, keep, duplicate, children }: Props): ReactNode {
  const t = useText();
  const [name, save] = [useNames(company), useSave(company)];
  const { id } = form;
  const [base, tidied] = [draft ? draft.base : newest, tidy(form)];
  const json = JSON.stringify(tidied);
  const check = useQuery(previewQuery(company, useSettled(json)));
  const comparison = useComparison(company, newest);
  const saving = useMutation({
    mutationFn: (comment: string) => save({ id, base, form: tidied, comment }),
    onSuccess: (problems) => problems.length === 0 && keep(id, undefined),
  });
  const refused = saving.data ?? [];
  const problems = (refused.length > 0 ? refused : (check.data?.problems ?? [])).map((it) => ({
    field: it.field,
    reason: worded(it.reason, t),
  }));
  const store = (next: Draft | undefined) => {
    saving.reset();
    keep(id, next);
  };
  const change = (value: DraftForm) => store(same(tidy(value), base) ? undefined : { value, base });
  const remove = async () => {
    const [problem] = await save({ id, base, form: undefined });
    if (problem) throw new Refusal(worded(problem.reason, t));
    keep(id, undefined);
  };
  const conflict = draft && !saving.isPending && !same(base, newest) && !same(tidied, newest);
  return (
    // oxlint-disable-next-line react/jsx-no-constructed-context-values -- all that reads it renders with this component
    <FieldSourceContext value={{ name, update: () => {}, problems: () => [] }}>
      <main id="main" className="split form-editor">
        <div className="page">
          {children}
          <div className="heading">
            <h1 className="token">
              {form.title || t('forms.untitled')} <Tag of={draft && 'draft'} />
            </h1>
            <div className="acts">
              <p role="status" className={`small ${refused.length > 0 ? 'missed' : 'quiet'}`}>
                {refused.length > 0 && t('forms.refused', { count: refused.length })}
                {saving.isSuccess && !draft && t(needsApproval ? 'forms.sent' : 'forms.published')}
              </p>
              {draft && (
                <Suspense>
                  <Publish
                    changeCount={changeCount(tidied, base)}
                    needsApproval={needsApproval}
                    disabled={saving.isPending || Boolean(conflict)}
                    publish={saving.mutate}
                  >
                    <Suspense>
                      <FormChanges before={listOf(base)} after={[tidied]} name={name} />
                    </Suspense>
                  </Publish>
                </Suspense>
              )}
            </div>
          </div>
          <Failed of={saving} />
          <Late of={check} />
          {conflict && (
            <section className="form-conflict" aria-label={t('forms.conflict')}>
              <h2>{t('forms.conflict')}</h2>
              <Suspense>
                <FormChanges before={listOf(base)} after={listOf(newest)} name={name} />
              </Suspense>
              <div className="acts">
                <button type="button" onClick={() => store({ value: form, base: newest })}>
                  {t('forms.keepMine')}
                </button>
                <button type="button" onClick={() => store(undefined)}>
                  {t('forms.takeTheirs')}
                </button>
              </div>
            </section>
          )}
          <fieldset className={`settings-page form-fields ${comparison ? 'compared' : ''}`} disabled={saving.isPending}>
            <FormSettings {...{ company, form, problems, change }} saved={base} />
            <Sections
              {...{ form, problems, change, comparison }}
              saved={base}
              shareBasisPoints={check.data?.groupShareBasisPoints ?? []}
            />
          </fieldset>
          <div className="acts foot">
            <button type="button" onClick={duplicate}>
              {t('forms.duplicate')}
            </button>
            <Suspense>
              {draft && (
                <Action
                  title={t('forms.discard')}
                  effect={t('forms.discardEffect')}
                  signed={false}
                  act={async () => store(undefined)}
                />
              )}
              {newest && (
                <Action
                  title={t('forms.delete')}
                  effect={t('forms.deleteEffect', { title: newest.title, needsApproval })}
                  signed={false}
                  act={remove}
                />
              )}
            </Suspense>
          </div>
        </div>
        <Preview company={company} json={check.data?.json} faulty={Boolean(check.data?.problems.length)} />
      </main>
    </FieldSourceContext>
  );
}
