import type { ReactNode } from 'react';

import { useNames } from '../../api/names';
import type { Report } from '../../api/reporting';
import { useFormats, useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { corrections } from '../../report/corrections';
import type { Period } from './period';
import { stretchesOf, useReport, type Asked } from './reported';

interface Props {
  company: string;
  /** What was known then. */
  then: Report;
  period: Period;
  asked: Asked;
}

/** What has changed since the state that is shown: nothing is corrected in silence. */
export function Corrections({ company, then, period, asked }: Props): ReactNode {
  const t = useText();
  const { percent, number, dayTime, weekday } = useFormats();
  const now = useReport(company, period, { ...asked, asOfMs: undefined });
  const name = useNames(company);
  const when = period.step === 'quarter' || period.step === 'hour' ? dayTime : weekday;
  const level = (of: number | null) => (of === null ? '–' : percent(of));
  const found = now.data ? corrections(stretchesOf(then), stretchesOf(now.data)) : [];
  return (
    <section>
      <h2>{t('corrections.title')}</h2>
      <Late of={now} />
      {now.data && found.length === 0 && <p className="quiet">{t('corrections.none')}</p>}
      <ul className="notes">
        {found.map((it) => (
          <li key={`${it.from} ${it.of}`}>
            <b>{asked.by ? name(it.of) || t('reports.noAgent') : when(it.from)}</b>{' '}
            {t('corrections.one', {
              levelThen: level(it.before.level),
              levelNow: level(it.now.level),
              callsThen: number(it.before.calls),
              callsNow: number(it.now.calls),
            })}
          </li>
        ))}
      </ul>
    </section>
  );
}
