import type { ReactNode } from 'react';

import { useNames } from '../../api/names';
import type { MeasuredLeg } from '../../api/reports/audioQuality';
import { wordsOf } from '../../format/ids';
import { useText } from '../../i18n/text';
import { useQualityColumns } from './figures';

/** The audio quality of each leg of one contact. */
export function LegQuality({ company, legs }: { company: string; legs: MeasuredLeg[] }): ReactNode {
  const t = useText();
  const name = useNames(company);
  const columns = useQualityColumns<MeasuredLeg>();
  if (legs.length === 0) return null;
  const party = (leg: MeasuredLeg) =>
    name(leg.agentId) || t(leg.party === 'caller' ? 'column.caller' : 'audio.external');
  // A leg that another node took over is measured on each.
  const rows = legs.map((leg, index) => ({ leg, key: `${leg.legId} ${index}` }));
  return (
    <section>
      <h2>{t('audio.title')}</h2>
      <table className="agreed" aria-label={t('audio.title')}>
        <thead>
          <tr>
            <th scope="col">{t('audio.party')}</th>
            {columns.map((it) => (
              <th key={it.id} scope="col" className={it.wide ? 'wide' : ''}>
                {it.title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map(({ leg, key }) => (
            <tr key={key}>
              <th scope="row">
                <b>{party(leg)}</b>
                <span className="small quiet">
                  {[wordsOf(leg.trunkId), leg.codec, leg.encrypted && 'SRTP'].filter(Boolean).join(' · ')}
                </span>
              </th>
              {columns.map((it) => (
                <td key={it.id} className={it.wide ? 'wide' : ''}>
                  {it.cell(leg)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
