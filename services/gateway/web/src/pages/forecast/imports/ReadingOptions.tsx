import { useMemo, useState, type ReactNode } from 'react';

import { zoneChoices } from '../../../format/time';
import { useFormats, useText } from '../../../i18n/text';
import { Options, type Option } from '../../../parts/Options';
import { CODE_PAGES } from '../../admin/lists/spreadsheet';
import { Problems, type PlanProps } from './Problems';

const VALUES = {
  dateOrder: ['dmy', 'mdy', 'ymd'],
  decimalMark: ['point', 'comma'],
  durationUnit: ['seconds', 'milliseconds', 'minutes', 'mm:ss', 'hh:mm'],
  durationBasis: ['average', 'total'],
};
type Listed = keyof typeof VALUES;
type Selected = Listed | 'sheet' | 'encoding' | 'timeZone';

const verbatim = (values: string[]) => values.map((it): Option => [it, it]);

/** How cells are read. An option is folded away until a problem asks for it or the planner sets it. */
export function ReadingOptions({ plan, options, change }: PlanProps): ReactNode {
  const t = useText();
  const { locale } = useFormats();
  const zones = useMemo(() => zoneChoices(locale), [locale]);
  const [unfolded, setUnfolded] = useState(false);
  const field = (key: Selected | 'handleMs', title: string, control: ReactNode) => {
    const option = key.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
    const shown = unfolded || key in options || plan.problems.some((it) => it.option === option);
    return (
      <div hidden={!shown}>
        <label className="mapping-row">
          {title}
          {control}
        </label>
        <Problems of={plan} option={option} />
      </div>
    );
  };
  const select = (key: Selected, title: string, choices: Option[]) => {
    // Another sheet or code page has other headings and queue names.
    const emptied = key === 'sheet' || key === 'encoding' ? { columns: [], queues: [] } : {};
    return field(
      key,
      title,
      <select value={options[key] ?? ''} onChange={({ target }) => change({ ...emptied, [key]: target.value })}>
        <Options of={[['', t('intervalImport.automatic')], ...choices]} />
      </select>,
    );
  };
  const listed = (key: Listed) =>
    select(
      key,
      t(`intervalImport.${key}`),
      VALUES[key].map((it) => [it, t(`intervalImport.${key}.value`, { value: it.replace(':', '_') })]),
    );
  return (
    <div className="reading-options">
      <button type="button" className="link fold" aria-expanded={unfolded} onClick={() => setUnfolded(!unfolded)}>
        {t('intervalImport.options')}
      </button>
      {(plan.sheets.length > 0 || 'sheet' in options) &&
        select('sheet', t('campaign.upload.sheet'), verbatim(plan.sheets))}
      {select('encoding', t('campaign.upload.encoding'), verbatim(CODE_PAGES))}
      {select('timeZone', t('intervalImport.timeZone'), zones)}
      {listed('dateOrder')}
      {listed('decimalMark')}
      {listed('durationUnit')}
      {listed('durationBasis')}
      {field(
        'handleMs',
        t('intervalImport.handleMs'),
        <input
          type="number"
          min={1}
          onChange={({ target }) => change({ handleMs: String(Math.round(Number(target.value) * 1000)) })}
        />,
      )}
    </div>
  );
}
