import type { UseQueryResult } from '@tanstack/react-query';
import { useEffect, useRef, type ReactNode } from 'react';

import type { ListFormat, ListPreview } from '../../api/campaigns/lists';
import { ServerText, useFormats, useText } from '../../i18n/text';
import { Failed } from '../../parts/Why';
import { RowTable } from './RowTable';
import { useCampaignWords } from './words';

const ENCODINGS = ['utf-8', 'windows-1252', 'windows-1251', 'windows-1250', 'koi8-r', 'ibm866', 'macintosh'];

export const DETECTED_FORMAT: ListFormat = { country: '', encoding: '', sheet: '', columns: [] };

export function FileButton(props: { title: string; disabled?: boolean; pick: (file: File) => void }): ReactNode {
  const { title, disabled, pick } = props;
  return (
    <label className="file">
      {title}
      <input
        type="file"
        className="unseen"
        accept=".csv,.tsv,.txt,.xlsx"
        disabled={disabled}
        onChange={({ target }) => {
          const file = target.files?.[0];
          if (file) pick(file);
          target.value = '';
        }}
      />
    </label>
  );
}

interface Props {
  title: string;
  read: UseQueryResult<Pick<ListPreview, 'format' | 'sheets' | 'obstacle' | 'rows'> | undefined>;
  format: ListFormat;
  setFormat: (format: ListFormat) => void;
  roles: string[];
  /** They stand before those of the format. */
  controls?: ReactNode;
  /** What the import would do. */
  children: ReactNode;
  importing: { isPending: boolean; error: unknown };
  start: () => void;
  cancel: () => void;
}

const focus = (heading: HTMLElement | null) => heading?.focus();

/** How an uploaded file would be read, with the controls that change it. */
export function FilePreview(props: Props): ReactNode {
  const { title, read, format, setFormat, roles, controls, children, importing, start, cancel } = props;
  const t = useText();
  const word = useCampaignWords();
  const { number } = useFormats();
  const { rows = [], sheets = [], obstacle, format: found } = read.data ?? {};
  const columns = found?.columns ?? [];
  const section = useRef<HTMLElement>(null);
  useEffect(() => {
    if (read.isSuccess) section.current?.scrollIntoView({ block: 'nearest' });
  }, [read.isSuccess]);
  // Where the server asks for a choice, the default must be selectable too.
  const sheet = format.sheet || (obstacle ? '' : sheets[0]);
  const asksForRoles = rows.some((it) => it.remark === 'number_elsewhere');
  const shown = columns.map(({ name, role }) => ({
    name,
    role: asksForRoles && role === 'other' && !format.columns.some((it) => it.name === name) ? '' : role,
  }));
  const choose = (name: string, role: string) => {
    // A column that is sent as `other` counts as checked, and loses its remark.
    const kept = columns.filter((it) => it.role !== 'other' || format.columns.some((own) => own.name === it.name));
    setFormat({ ...format, columns: [...kept.filter((it) => it.name !== name), { name, role }] });
  };
  return (
    <section className="list-preview" ref={section}>
      <h2 className="token" tabIndex={-1} ref={focus}>
        {title}
      </h2>
      <div className="controls">
        {controls}
        <label>
          {t('campaign.upload.country')}
          <input
            size={3}
            maxLength={2}
            placeholder={found?.country}
            onChange={({ target }) => target.value.length !== 1 && setFormat({ ...format, country: target.value })}
          />
        </label>
        {/* Another code page or sheet has other headings, so the chosen roles go. */}
        {sheets.length === 0 && (
          <label>
            {t('campaign.upload.encoding')}
            <select onChange={({ target }) => setFormat({ ...format, encoding: target.value, columns: [] })}>
              {ENCODINGS.map((it) => (
                <option key={it}>{it}</option>
              ))}
            </select>
          </label>
        )}
        {sheets.length > 1 && (
          <label>
            {t('campaign.upload.sheet')}
            <select value={sheet} onChange={({ target }) => setFormat({ ...format, sheet: target.value, columns: [] })}>
              {!sheet && <option value="">–</option>}
              {sheets.map((it) => (
                <option key={it}>{it}</option>
              ))}
            </select>
          </label>
        )}
      </div>
      <div className="controls" role="group" aria-label={t('campaign.upload.roles')}>
        {shown.map(({ name, role }) => (
          <label key={name}>
            {name}
            <select value={role} onChange={({ target }) => choose(name, target.value)}>
              {!role && <option value="">–</option>}
              {roles.map((it) => (
                <option key={it} value={it}>
                  {word('role', it)}
                </option>
              ))}
            </select>
          </label>
        ))}
      </div>
      <Failed of={read} />
      {obstacle && (
        <p role="alert" className="missed">
          <ServerText of={obstacle} />
        </p>
      )}
      {read.data && !obstacle && children}
      {rows.length > 0 && (
        <RowTable
          label={t('campaign.upload.first', { count: number(rows.length) })}
          names={columns.map((it) => it.name)}
          rows={rows}
        />
      )}
      <div className="acts foot">
        <button
          type="button"
          className="main"
          disabled={!read.data || read.isPlaceholderData || Boolean(obstacle) || importing.isPending}
          onClick={start}
        >
          {t('campaign.upload.import')}
        </button>
        <button type="button" onClick={cancel}>
          {t('action.cancel')}
        </button>
        <Failed of={importing} />
      </div>
    </section>
  );
}
