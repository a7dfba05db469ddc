import { useState, type ReactNode } from 'react';

import { useLanguage } from '../../../app/shell/Language';
import { useText } from '../../../i18n/text';
import { FORMATS } from '../../../report/exportText';
import { Words } from './Words';

/** The file's format, and for a spreadsheet whether people or software will read it. */
export function FormatFields(): ReactNode {
  const t = useText();
  const { language } = useLanguage();
  const [format, setFormat] = useState<string>(FORMATS[0]);
  return (
    <>
      <Words name="format" title={t('exports.format')} of={FORMATS} pick={setFormat} />
      <label>
        {t('exports.headings')}
        <select key={format} name="language">
          {['xlsx', 'csv_spreadsheet'].includes(format) && <option value={language}>{t('exports.inWords')}</option>}
          <option value="">{t('exports.forSoftware')}</option>
        </select>
      </label>
    </>
  );
}

export const formatIn = (fields: FormData): { format: string; language: string } => ({
  format: String(fields.get('format')),
  language: String(fields.get('language')),
});
