import { useId, type ReactNode } from 'react';

import type { FormProblem } from '../../../api/quality/forms';
import { useText } from '../../../i18n/text';
import { same } from '../../admin/changes/edits';
import { Labelled, LongText, Options, Problems, SelectField, TickField, type Option } from '../../admin/fields/Fields';
import { Cross } from '../../admin/fields/Groups';
import { Part, useBound } from '../../admin/fields/scope';
import { AgreementCell, AgreementDetails } from '../../drafts/Agreement';
import type { Comparison } from '../../drafts/comparison';
import { addChoice } from './edits';
import { Cell, RowButtons, Scope, Tag, type RowActions } from './fields';
import { QUESTION_DEFAULTS, tidyQuestion, type DraftQuestion } from './model';
import { inside } from './problems';

interface Props extends RowActions {
  of: DraftQuestion;
  /** All questions of the form, and of the saved form if there is one. */
  all: DraftQuestion[];
  saved: DraftQuestion[] | undefined;
  problems: FormProblem[];
  comparison: Comparison | undefined;
  open: boolean;
  expand: () => void;
  /** `focus` selects a control of the question that gets the focus afterwards. */
  write: (patch: Partial<DraftQuestion>, focus?: string) => void;
}

const ANSWERS = ['yes', 'no', 'scale', 'choice'] as const;
const CLASSES = ['customer', 'business', 'compliance'] as const;

/** A question's row, and its fields while it is open. */
export function QuestionEditor(props: Props): ReactNode {
  const { of, saved, problems, comparison, open, expand, write, move, remove } = props;
  const t = useText();
  const id = useId();
  const [before, tidied] = [saved?.find((it) => it.key === of.key), tidyQuestion(of)];
  const text = of.text || t('forms.untitled');
  const points = tidied.choices ? Math.max(0, ...tidied.choices.map((it) => it.points ?? 0)) : (of.points ?? 1);
  const ofRow = problems.filter((it) => !open || ['', 'key', 'text', 'points'].includes(it.field));
  return (
    <li data-part={of.key} className={open ? 'open' : undefined}>
      <Scope value={of} saved={before} defaults={QUESTION_DEFAULTS} problems={problems} write={write}>
        <div className="form-row">
          <div className="wording">
            {open ? (
              <Cell k="text" label={t('scoring.question')} problemsId={id} />
            ) : (
              <button type="button" name="text" className="bare" aria-expanded={false} onClick={expand}>
                {text}
              </button>
            )}
            {of.fatal && !open && <span className="small missed">{t('forms.tag.fatal')}</span>}
            {(of.if_yes ?? of.if_no) && !open && <span className="small quiet">{t('forms.tag.conditional')}</span>}
            {saved && !same(tidied, before) && <Tag of={before ? 'edited' : 'new'} />}
          </div>
          <span className="quiet">
            {t('forms.kind', { answer: of.answer ?? 'yes', optional: Boolean(of.optional) })}
          </span>
          {open && of.answer !== 'choice' ? (
            <Cell k="points" count label={t('forms.points')} problemsId={id} />
          ) : (
            <span>
              <span className="unseen">{t('forms.points')} </span>
              {points}
            </span>
          )}
          {comparison && <AgreementCell of={comparison} question={of} />}
          <RowButtons about={text} move={move} remove={remove} />
        </div>
        <Problems id={id} of={ofRow.map((it) => it.reason)} />
        {open && <Details {...props} />}
        {open && comparison && <AgreementDetails of={comparison} question={of} />}
      </Scope>
    </li>
  );
}

function Details(props: Props): ReactNode {
  const { answer } = props.of;
  const t = useText();
  const classes = CLASSES.map((it): Option => [it, t('scoring.critical', { kind: it.toUpperCase() })]);
  return (
    <div className="question-fields">
      <div className="texts">
        {answer === 'choice' && <Choices {...props} />}
        <LongText k="guidance" rows={answer === 'choice' ? 3 : 2} label={t('forms.guidance')} />
      </div>
      <div className="rules">
        <SelectField
          k="answer"
          label={t('forms.answer')}
          options={ANSWERS.map((it) => [it, t(`forms.answer.${it}`)])}
        />
        {answer !== 'scale' && (
          <SelectField k="critical" label={t('forms.critical')} options={[['', t('forms.notCritical')], ...classes]} />
        )}
        <Condition {...props} />
      </div>
      <div className="controls">
        <TickField k="fatal" label={t('forms.fatal')} />
        <TickField k="optional" label={t('forms.optional')} />
      </div>
    </div>
  );
}

function Choices({ of, problems, write }: Props): ReactNode {
  const t = useText();
  const id = useId();
  const { choices = [] } = of;
  return (
    <div role="group" aria-labelledby={id}>
      <div className="caption heading small quiet">
        <span id={id}>{t('forms.choices')}</span>
        <button
          type="button"
          name="addChoice"
          className="link"
          onClick={() => write(addChoice(of), 'li:last-child > .choice-row [name=text]')}
        >
          {t('forms.addChoice')}
        </button>
      </div>
      <ol>
        {[...choices.keys()].map((at) => {
          const [label, problemsId] = [t('forms.choice', { number: at + 1 }), `${id}-${at}`];
          return (
            <li key={at}>
              <div className="choice-row">
                <Part at={['choices', at]}>
                  <Cell k="text" label={label} problemsId={problemsId} />
                  <Cell k="points" count label={`${t('forms.points')}: ${label}`} problemsId={problemsId} />
                </Part>
                <Cross label={label} onClick={() => write({ choices: choices.toSpliced(at, 1) }, '[name=addChoice]')} />
              </div>
              <Problems id={problemsId} of={inside(problems, `choices[${at}]`).map((it) => it.reason)} />
            </li>
          );
        })}
      </ol>
      <Problems of={useBound('choices').own} />
    </div>
  );
}

/** One select for the two keys `if_yes` and `if_no`. */
function Condition({ of, all, write }: Props): ReactNode {
  const t = useText();
  const [yes, no] = [useBound('if_yes'), useBound('if_no')];
  const bound = { ...yes, edited: yes.edited || no.edited, all: [...yes.all, ...no.all] };
  // The present condition stays in the list after a move has made it invalid.
  const deciding = all.filter(
    ({ key, answer = 'yes' }, at) =>
      key === (of.if_yes ?? of.if_no) || (at < all.indexOf(of) && (answer === 'yes' || answer === 'no')),
  );
  const options = deciding.flatMap(({ key, text }): Option[] => [
    [`if_yes ${key}`, t('forms.ifYes', { text })],
    [`if_no ${key}`, t('forms.ifNo', { text })],
  ]);
  const pick = (value: string) => {
    const [when, key] = value.split(' ');
    write({ if_yes: when === 'if_yes' ? key : undefined, if_no: when === 'if_no' ? key : undefined });
  };
  return (
    <Labelled k="if_yes" label={t('forms.condition')} bound={bound}>
      {(control) => (
        <select
          {...control}
          value={of.if_yes ? `if_yes ${of.if_yes}` : of.if_no ? `if_no ${of.if_no}` : ''}
          onChange={({ target }) => pick(target.value)}
        >
          <Options of={[['', t('forms.always')], ...options]} />
        </select>
      )}
    </Labelled>
  );
}
