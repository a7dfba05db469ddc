import type { ReactNode } from 'react';

import { useNamed, useNames } from '../../../api/names';
import type { FormProblem } from '../../../api/quality/forms';
import { useFormats, useText } from '../../../i18n/text';
import { CountField, PercentField, SelectField, TextField } from '../../admin/fields/Fields';
import { ChipsField, More, OwnProblems } from '../../admin/fields/Groups';
import { Scope } from './fields';
import { FORM_DEFAULTS, type DraftForm } from './model';

interface Props {
  company: string;
  form: DraftForm;
  saved: DraftForm | undefined;
  problems: FormProblem[];
  change: (form: DraftForm) => void;
}

/** What applies to the whole form: a sentence that unfolds into its fields. */
export function FormSettings({ company, form, saved, problems, change }: Props): ReactNode {
  const t = useText();
  const [name, named, { list, mark }] = [useNames(company), useNamed(company, 'que'), useFormats()];
  const { queues = [], pass = FORM_DEFAULTS.pass, sample = FORM_DEFAULTS.sample } = form;
  const summary = t('forms.summary', {
    count: queues.length,
    queues: list(queues.map(name)),
    pass: pass.replace(/ ?%$/, '').replace('.', mark),
    sample,
  });
  return (
    <Scope
      value={form}
      saved={saved}
      defaults={FORM_DEFAULTS}
      problems={problems.filter((it) => !it.field.startsWith('groups'))}
      write={(patch) => change({ ...form, ...patch })}
    >
      <More title={summary} keys="title queues pass sample weights">
        <TextField k="title" required label={t('forms.title')} />
        <SelectField
          k="weights"
          label={t('forms.weights')}
          options={[
            ['', t('forms.multipliers')],
            ['shares', t('forms.shares')],
          ]}
        />
        <ChipsField
          k="queues"
          label={t('forms.queues')}
          empty={t('forms.otherQueues')}
          options={named.filter((it) => !it.removed).map((it) => [it.id, it.name])}
        />
        <PercentField k="pass" label={t('forms.pass')} />
        <CountField k="sample" label={t('forms.sample')} />
      </More>
      <OwnProblems />
    </Scope>
  );
}
