/** A company's approvals, exam and trial. */

import { useState, type ReactNode } from 'react';

import { useNow } from '../../../app/now';
import { dayOf } from '../../../format/time';
import { useFormats, useText } from '../../../i18n/text';
import { DayField } from '../../../parts/LazyDateField';
import { partsOf, textOf, textsOf } from '../changes/edits';
import { useWords } from '../changes/words';
import {
  CountField,
  Labelled,
  PercentField,
  Problems,
  SpanField,
  TextField,
  TickField,
  type Option,
} from '../fields/Fields';
import { ChipsField, More, Rows } from '../fields/Groups';
import { Part, useBound, usePlace } from '../fields/scope';

const SCOPES = ['scripts', 'hours', 'wrap_up_codes', 'forms'];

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
        <Part at="exam">
          <TextField k="title" required />
          <CountField k="version" fallback={1} />
          <TickField k="voluntary" />
          <CountField k="draw" />
          <PercentField k="pass_mark" fallback={80} />
          <SpanField k="time_limit" unit="minutes" />
          <SpanField k="pause" unit="minutes" />
          <SpanField k="validity" unit="days" />
          <SpanField k="grace" unit="days" />
          <Rows k="questions" add={t('oversight.addQuestion')} blank={{ text: '' }}>
            {() => (
              <>
                <TextField k="text" required wide />
                <LinesField k="right" />
                <LinesField k="wrong" />
              </>
            )}
          </Rows>
        </Part>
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

/** A list of texts, one a line: an option of an exam may contain commas. */
function LinesField({ k }: { k: string }): ReactNode {
  const bound = useBound(k);
  const [draft, setDraft] = useState<string | null>(null);
  const change = (text: string) => {
    setDraft(text);
    bound.set(
      text
        .split('\n')
        .map((it) => it.trim())
        .filter(Boolean),
    );
  };
  return (
    <Labelled k={k} bound={bound}>
      {(control) => (
        <textarea
          {...control}
          rows={3}
          value={draft ?? textsOf(bound.value).join('\n')}
          onChange={({ target }) => change(target.value)}
          onBlur={() => setDraft(null)}
        />
      )}
    </Labelled>
  );
}
