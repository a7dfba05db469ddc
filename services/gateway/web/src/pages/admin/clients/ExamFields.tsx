import type { ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { CountField, PercentField, SpanField, TextField } from '../fields/Fields';
import { Rows } from '../fields/Groups';
import { LinesField } from '../fields/Lines';
import { Part } from '../fields/scope';

/** The keys of an exam but `voluntary`, which only an administrator sets. */
export function ExamFields(): ReactNode {
  const t = useText();
  return (
    <Part at="exam">
      <TextField k="title" required />
      <CountField k="version" fallback={1} hint={t('settings.exam.versionHint')} />
      <CountField k="draw" hint={t('settings.exam.drawHint')} />
      <PercentField k="pass_mark" fallback={80} />
      <SpanField k="time_limit" unit="minutes" fallback={30} />
      <SpanField k="pause" unit="hours" fallback={24} />
      <SpanField k="validity" unit="days" fallback={365} />
      <SpanField k="grace" unit="days" fallback={14} />
      <Rows
        k="questions"
        note={t('settings.exam.questionsNote')}
        empty={t('settings.exam.noQuestions')}
        add={t('oversight.addQuestion')}
        blank={{ text: '', right: [], wrong: [] }}
      >
        {(_, index) => (
          <>
            <TextField k="text" label={t('settings.exam.question', { number: index + 1 })} required wide />
            <LinesField k="right" required />
            <LinesField k="wrong" required />
          </>
        )}
      </Rows>
    </Part>
  );
}
