import { useId, useState, type ReactNode } from 'react';
import { flushSync } from 'react-dom';

import type { FormProblem } from '../../../api/quality/forms';
import { useFormats, useText } from '../../../i18n/text';
import { Problems } from '../../admin/fields/Fields';
import { AgreementFooter } from '../../drafts/Agreement';
import type { Comparison } from '../../drafts/comparison';
import { useShortcuts } from '../../staff/Shortcuts';
import * as edits from './edits';
import { Cell, RowButtons, Scope, Tag, useMoveKeys } from './fields';
import { GROUP_DEFAULTS, questionsOf, savedGroups, type DraftForm, type DraftGroup } from './model';
import { inside } from './problems';
import { QuestionEditor } from './QuestionEditor';

interface Props {
  form: DraftForm;
  saved: DraftForm | undefined;
  problems: FormProblem[];
  /** Each section's share of the score; empty while the draft has problems. */
  shareBasisPoints: number[];
  comparison: Comparison | undefined;
  change: (form: DraftForm) => void;
}

/** Keys have no spaces, so no question has this name. */
const sectionPart = (at: number) => `section ${at}`;

const controlOf = (part: string, selector: string) =>
  document.querySelector<HTMLElement>(`[data-part="${part}"] ${selector}:enabled`);

/** Focuses a control of a row. By default it is the one that has the focus now, because a moved row is rendered anew. */
function focusIn(part: string, selector = `[name="${document.activeElement?.getAttribute('name')}"]`): () => void {
  return () => (controlOf(part, selector) ?? controlOf(part, '[name]'))?.focus();
}

/** The sections of a form with their questions, of which one is open. */
export function Sections({ form, saved, problems, shareBasisPoints, comparison, change }: Props): ReactNode {
  const t = useText();
  const { shortPercent } = useFormats();
  const id = useId();
  useShortcuts();
  useMoveKeys();
  const [openKey, setOpenKey] = useState('');
  const [removal, setRemoval] = useState<{ before: DraftForm; after: string }>();
  const [all, origins, savedQuestions] = [questionsOf(form), savedGroups(form, saved), saved && questionsOf(saved)];

  const apply = (next: DraftForm | undefined, focus: () => void, key = openKey) => {
    flushSync(() => {
      if (next) change(next);
      setOpenKey(key);
    });
    focus();
  };
  const mover = (next: DraftForm | undefined, part: string) => next && (() => apply(next, focusIn(part)));
  const remove = (next: DraftForm, at: number) => {
    setRemoval({ before: form, after: JSON.stringify(next) });
    apply(next, focusIn(sectionPart(Math.min(at, next.groups.length - 1)), '[name=add]'));
  };
  const addQuestion = (at?: number) => {
    const question = edits.blankQuestion();
    const next =
      at === undefined && all.some((it) => it.key === openKey)
        ? edits.insertQuestion(form, openKey, question)
        : edits.appendQuestion(form, at ?? form.groups.length - 1, question);
    apply(next, focusIn(question.key, 'input'), question.key);
  };
  const addSection = () => {
    const groups = [...form.groups, { title: '', questions: [edits.blankQuestion()] }];
    apply({ ...form, groups }, focusIn(sectionPart(form.groups.length), 'input'));
  };

  const heading = (group: DraftGroup, at: number, own: FormProblem[]) => {
    const [origin, share, problemsId] = [origins[at], shareBasisPoints[at], `${id}-${at}`];
    const edited = origin?.title !== group.title || (origin.weight ?? 1) !== (group.weight ?? 1);
    const write = (patch: Partial<DraftGroup>) => change(edits.editGroup(form, at, patch));
    return (
      <Scope value={group} saved={origin} defaults={GROUP_DEFAULTS} problems={own} write={write}>
        <div className="form-row section-row" data-part={sectionPart(at)}>
          <div className="wording">
            <Cell k="title" label={t('forms.sectionTitle')} problemsId={problemsId} />
            {saved && edited && <Tag of={origin ? 'edited' : 'new'} />}
          </div>
          <div className="weight small quiet">
            <span aria-hidden="true">{t('forms.weight')}</span>
            <Cell k="weight" count label={t('forms.weight')} problemsId={problemsId} />
            <span>
              {t('forms.share', { share: share === undefined ? '–' : shortPercent(Math.round(share / 100) / 100) })}
            </span>
            <button type="button" name="add" className="link" onClick={() => addQuestion(at)}>
              {t('forms.addQuestion')}
            </button>
          </div>
          <RowButtons
            about={group.title || t('forms.untitled')}
            move={(step) => mover(edits.moveGroup(form, at, step), sectionPart(at + step))}
            remove={() => remove(edits.removeGroup(form, at), at)}
          />
        </div>
        <Problems id={problemsId} of={own.filter((it) => !it.field.startsWith('questions[')).map((it) => it.reason)} />
      </Scope>
    );
  };

  return (
    <>
      <div className="form-row form-head small quiet" aria-hidden="true">
        <span>{t('forms.sectionAndQuestion')}</span>
        <span>{t('forms.answer')}</span>
        <span>{t('forms.points')}</span>
        {comparison && <span>{t('drafts.agreement')}</span>}
      </div>
      {[...form.groups.entries()].map(([at, group]) => (
        <div key={at} role="group" aria-label={group.title || t('forms.untitled')} className="form-section">
          {heading(group, at, inside(problems, `groups[${at}]`))}
          <ol>
            {group.questions.map((it, index) => (
              <QuestionEditor
                key={it.key}
                of={it}
                all={all}
                comparison={comparison}
                saved={savedQuestions}
                problems={inside(problems, `groups[${at}].questions[${index}]`)}
                open={it.key === openKey}
                expand={() => apply(undefined, focusIn(it.key, 'input'), it.key)}
                write={(patch, focus) => {
                  const next = edits.editQuestion(form, it.key, patch);
                  if (focus) apply(next, focusIn(it.key, focus));
                  else change(next);
                }}
                move={(step) => mover(edits.moveQuestion(form, it.key, step), it.key)}
                remove={() => remove(edits.removeQuestion(form, it.key), at)}
              />
            ))}
          </ol>
        </div>
      ))}
      <Problems of={problems.filter((it) => it.field === 'groups').map((it) => it.reason)} />
      <div className="controls small form-foot">
        <button type="button" className="link" onClick={addSection}>
          {t('forms.addSection')}
        </button>
        <button type="button" hidden data-key="N" disabled={form.groups.length === 0} onClick={() => addQuestion()} />
        {removal?.after === JSON.stringify(form) && (
          <button type="button" className="link" onClick={() => change(removal.before)}>
            {t('forms.undo')}
          </button>
        )}
        <span className="quiet">{t('forms.keys')}</span>
      </div>
      {comparison && <AgreementFooter of={comparison} />}
    </>
  );
}
