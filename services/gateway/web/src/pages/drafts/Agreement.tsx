/** The model's agreement with evaluators, in the form editor. */

import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { agreementQuery } from '../../api/quality/drafts';
import { useMay } from '../../app/session';
import { useFormats, useText } from '../../i18n/text';
import type { DraftForm, DraftQuestion } from '../quality/forms/model';
import { figuresOf, gateOf, type Comparison } from './comparison';

/** Undefined unless the company's evaluations are drafted, or were. */
export function useComparison(company: string, form: DraftForm | undefined): Comparison | undefined {
  const { data } = useQuery({ ...agreementQuery(company, form), enabled: useMay('quality') && Boolean(form) });
  const relevant = data?.drafting || data?.questions.some((it) => it.comparedCount > 0);
  return form && data && relevant ? { ...data, form } : undefined;
}

interface Props {
  of: Comparison;
  question: DraftQuestion;
}

export function AgreementCell({ of, question }: Props): ReactNode {
  const t = useText();
  const { shortPercent, number } = useFormats();
  const figures = figuresOf(of, question);
  if (!figures) return <p className="agreement-cell small quiet">{t('drafts.noComparison')}</p>;
  const { agreedCount, comparedCount: count, kappaBasisPoints } = figures;
  const gate = gateOf(figures, of.comparedCountMin);
  // Both round down, so that no figure seems to reach a limit that it misses.
  const share = shortPercent(Math.floor((100 * agreedCount) / count) / 100);
  const kappa = kappaBasisPoints === undefined ? '–' : number(Math.floor(kappaBasisPoints / 100) / 100);
  return (
    <p className="agreement-cell small">
      <span className="unseen">{t('drafts.agreement')} </span>
      {t('drafts.agreed', { share, count, kappa })}{' '}
      <span className={gate === 'low' ? 'missed' : 'quiet'}>
        {t('drafts.gate', { gate: gate === 'shown' && !of.drafting ? 'off' : gate, count, min: of.comparedCountMin })}
      </span>
    </p>
  );
}

/** The most frequent difference of the open question, and what an edit does to its figures. */
export function AgreementDetails({ of, question }: Props): ReactNode {
  const t = useText();
  const figures = figuresOf(of, question);
  const answerText = (points: number | undefined) => {
    const { answer, choices } = question;
    if (points === undefined) return t('scoring.notApplicable');
    if (answer === 'choice') return choices?.find((it) => (it.points ?? 0) === points)?.text ?? points;
    if (answer === 'scale') return points;
    return t(points > 0 === (answer === 'no') ? 'scoring.no' : 'scoring.yes');
  };
  return (
    <p className="agreement-details small token">
      {figures?.difference &&
        t('drafts.difference', {
          differed: figures.comparedCount - figures.agreedCount,
          compared: figures.comparedCount,
          count: figures.difference.evaluationCount,
          model: answerText(figures.difference.modelPointCount),
          evaluator: answerText(figures.difference.evaluatorPointCount),
        })}{' '}
      <span className="quiet">{t('drafts.editResets')}</span>
    </p>
  );
}

export function AgreementFooter({ of }: { of: Comparison }): ReactNode {
  const t = useText();
  const kappa = useFormats().number(of.requiredKappaBasisPoints / 10_000);
  return (
    <p className="small quiet token">
      {t('drafts.compared', { min: of.comparedCountMin, kappa })} {of.model && t('drafts.model', { model: of.model })}
    </p>
  );
}
