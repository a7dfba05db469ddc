import type { ReactNode } from 'react';

import { useNames } from '../../api/names';
import { useText } from '../../i18n/text';
import { partOf, type Fields } from '../admin/changes/edits';
import { ExamFields } from '../admin/clients/ExamFields';
import { Problems } from '../admin/fields/Fields';
import { Section } from '../admin/fields/Groups';
import { newId } from '../admin/fields/ids';
import { useBound } from '../admin/fields/scope';
import { SettingsPage, useCompany } from './SettingsPage';

/** A client approves an exam's rules. Its title, version and questions apply at once. */
const rulesOf = ({ exam }: Fields): Fields => ({
  exam: exam && { ...partOf(exam), title: null, version: null, questions: null },
});

export function Exam(): ReactNode {
  return (
    <SettingsPage section="exam" keys={['exam']} title="nav.exam" lead="settings.exam.lead" approved={rulesOf}>
      <ExamForm />
    </SettingsPage>
  );
}

function ExamForm(): ReactNode {
  const t = useText();
  const company = useCompany();
  const [exam, name] = [useBound('exam'), useNames(company)];
  if (!exam.value) {
    // Certifications belong to the exam's id and version, so an exam that replaces the saved one keeps both.
    const { id, version } = partOf(exam.saved);
    const create = () => exam.set({ id: id ?? newId('exm'), version, title: name(company), voluntary: true });
    return (
      <section className="block">
        <p className="no-rows">{t(exam.saved ? 'settings.exam.removed' : 'settings.exam.none')}</p>
        <button type="button" onClick={create}>
          {t('settings.exam.create')}
        </button>
        <Problems of={exam.all} />
      </section>
    );
  }
  const { voluntary } = partOf(exam.value);
  const remove = (
    <button type="button" className="link small" onClick={() => exam.set(undefined)}>
      {t('settings.exam.remove')}
    </button>
  );
  return (
    <Section title={t(voluntary ? 'settings.exam.voluntary' : 'settings.exam.required')} action={voluntary && remove}>
      <p className="whole small quiet">{t(voluntary ? 'settings.exam.voluntaryNote' : 'settings.exam.requiredNote')}</p>
      <Problems of={exam.own} />
      <ExamFields />
    </Section>
  );
}
