/** A company's approvals, exam and trial. */

import type { ReactNode } from 'react';

import { useNow } from '../../../app/now';
import { dayOf } from '../../../format/time';
import { useFormats, useText } from '../../../i18n/text';
import { DayField } from '../../../parts/LazyDateField';
import { partsOf, textOf } from '../changes/edits';
import { useWords } from '../changes/words';
import { CountField, Problems, TickField, type Option } from '../fields/Fields';
import { ChipsField, More } from '../fields/Groups';
import { Part, useBound, usePlace } from '../fields/scope';
import { ExamFields } from './ExamFields';

const SCOPES = ['scripts', 'hours', 'wrap_up_codes', 'forms', 'articles'];

export function OversightFields(): ReactNode {
  const t = useText();
  const { key, value } = usePlace().item;
  const today = dayOf(useNow(60_000), useFormats().zone);
  const stem = key.slice(4, 44);
  const scopes = SCOPES.map((it): Option => [
    it,
    t('approvals.scope', { scope: `APPROVAL_SCOPE_${it.toUpperCase()}` }),
  ]);
  const terms = partsOf(value.terms).map((it): Option => [textOf(it.name), textOf(it.name)]);
  const trial = {
    id: `trl_${stem}-${today.toString()}`,
    from: today.toString(),
    to: today.add({ days: 29 }).toString(),
  };
  return (
    <More title={t('oversight.setup')} keys="approvals exam trial">
      <ChipsField k="approvals" options={scopes} />
      <TickField k="exam" on={{ id: `exm_${stem}`, title: textOf(value.name), voluntary: true }} />
      {value.exam && (
        <>
          <Part at="exam">
            <TickField k="voluntary" />
          </Part>
          <ExamFields />
        </>
      )}
      <TickField k="trial" on={trial} />
      {value.trial && (
        <Part at="trial">
          <TrialDay k="from" />
          <TrialDay k="to" label={t('trial.lastDay')} />
          <ChipsField k="terms" options={terms} />
          <CountField k="evaluations_min" />
        </Part>
      )}
    </More>
  );
}

function TrialDay({ k, label }: { k: string; label?: string }): ReactNode {
  const [bound, words] = [useBound(k), useWords()];
  return (
    <div>
      <DayField label={label ?? words.label(k)} value={textOf(bound.value)} onChange={(day) => day && bound.set(day)} />
      <Problems of={bound.own} />
    </div>
  );
}
