import { useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';

import type { Answer } from '../../../api/quality/evaluations';
import { previewQuery } from '../../../api/quality/forms';
import { useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { Questions, Total } from '../Questions';

interface Props {
  company: string;
  /** The last draft that the server has checked, and whether it had problems. */
  json: string | undefined;
  faulty: boolean;
}

/** The draft as an evaluator sees it, scored by the server. While the draft has problems, the last valid one stays. */
export function Preview({ company, json, faulty }: Props): ReactNode {
  const t = useText();
  const [answers, setAnswers] = useState<Answer[]>([]);
  const [valid, setValid] = useState('');
  if (json && !faulty && json !== valid) setValid(json);
  const read = useQuery({ ...previewQuery(company, valid, answers), enabled: valid !== '' });
  const { form, score, askedKeys = [] } = read.data ?? {};
  return (
    // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- it scrolls by itself
    <aside className="sheet" aria-label={t('forms.preview')} tabIndex={0}>
      <div className="heading">
        <h2>{t('forms.preview')}</h2>
        {answers.length > 0 && (
          <button type="button" className="link small" onClick={() => setAnswers([])}>
            {t('forms.clearAnswers')}
          </button>
        )}
      </div>
      <p className={`small ${faulty ? 'missed' : 'quiet'}`}>{t(faulty ? 'forms.previewWaits' : 'forms.previewNote')}</p>
      <Late of={read} />
      {form && (
        <>
          <Total form={form} score={score} />
          <Questions {...{ form, score, answers }} asked={(it) => askedKeys.includes(it.key)} change={setAnswers} />
        </>
      )}
    </aside>
  );
}
