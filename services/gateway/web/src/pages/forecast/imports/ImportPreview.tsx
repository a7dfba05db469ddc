import type { ReactNode } from 'react';

import { useNamed } from '../../../api/names';
import { ServerText, useText } from '../../../i18n/text';
import { Options, type Option } from '../../../parts/Options';
import { ImportSummary } from './ImportSummary';
import { Problems, type PlanProps } from './Problems';
import { ReadingOptions } from './ReadingOptions';

// prettier-ignore
const FIELDS = [
  'date', 'start', 'end', 'interval', 'time_zone', 'queue', 'channel',
  'offered', 'handled', 'abandoned', 'handle_time', 'talk', 'hold', 'wrap_up',
];
const UNDECIDED = '?';

/** How a file would be imported, with the controls that change it. `stale` is set while `plan` is that of earlier options. */
export function ImportPreview({
  company,
  stale,
  ...props
}: PlanProps & { company: string; stale: boolean }): ReactNode {
  const { plan } = props;
  return (
    <div className="preview" aria-busy={stale}>
      <div>
        <Problems of={plan} option="" />
        <ImportSummary of={plan} />
        {plan.notices.length > 0 && (
          <ul className="notes quiet">
            {plan.notices.map((it) => (
              <li key={it}>
                <ServerText of={it} />
              </li>
            ))}
          </ul>
        )}
        <QueueMapping company={company} {...props} />
        <UnreadableRows {...props} />
      </div>
      <ColumnMapping {...props}>
        <ReadingOptions {...props} />
      </ColumnMapping>
    </div>
  );
}

/** `children` stand above the columns, of which there may be many. */
function ColumnMapping({ plan, options, change, children }: PlanProps & { children: ReactNode }): ReactNode {
  const t = useText();
  const fields = options.columns?.length ? options.columns : plan.columns.map((it) => it.field);
  const choices: Option[] = [
    ['', t('setup.import.skipped')],
    ...FIELDS.map((field): Option => [field, t('intervalImport.field', { field })]),
  ];
  return (
    <section>
      {plan.columns.length > 0 && (
        <>
          <h3>{t('setup.import.how')}</h3>
          <p className="small quiet">
            {t('intervalImport.layout', { layout: plan.layout })}{' '}
            {plan.sheet && `${t('setup.import.sheet', { name: plan.sheet })} `}
            {plan.headingRowNumber > 0 && t('setup.import.headings', { row: plan.headingRowNumber })}
          </p>
        </>
      )}
      {children}
      <Problems of={plan} option="columns" />
      {plan.columns.map(({ heading, samples }, index) => (
        <MappingRow
          // oxlint-disable-next-line react/no-array-index-key -- headings may repeat
          key={index}
          name={heading || t('movingIn.column', { number: index + 1 })}
          detail={samples.join(' · ')}
          choices={choices}
          value={fields[index] ?? ''}
          pick={(field) => change({ columns: fields.with(index, field) })}
        />
      ))}
    </section>
  );
}

function QueueMapping({ company, plan, options, change }: PlanProps & { company: string }): ReactNode {
  const t = useText();
  const queues = useNamed(company, 'que').filter((it) => !it.removed);
  const chosen = options.queues ?? [];
  const rows = plan.queues.map((queue) => ({
    ...queue,
    value: chosen.find((it) => it.label === queue.label)?.queueId ?? (queue.decided ? queue.queueId : UNDECIDED),
  }));
  const undecided = rows.filter((it) => it.value === UNDECIDED).map((it) => it.label);
  const assign = (labels: string[], queueId: string) =>
    change({
      queues: [
        ...chosen.filter((it) => !labels.includes(it.label ?? '')),
        ...labels.map((label) => ({ label, queueId })),
      ],
    });
  const choices: Option[] = [['', t('intervalImport.leaveOut')], ...queues.map((it): Option => [it.id, it.name])];
  return (
    <section>
      {rows.length > 0 && <h3>{t('intervalImport.queues')}</h3>}
      <Problems of={plan} option="queues" />
      {rows.map(({ label, contactCount, handleMs, value }) => (
        <MappingRow
          key={label}
          name={label || t('intervalImport.wholeFile')}
          detail={[
            t('intervalImport.count', { count: Number(contactCount) }),
            ...(Number(handleMs) > 0
              ? [t('forecast.day.handle', { seconds: Math.round(Number(handleMs) / 1000) })]
              : []),
          ].join(' · ')}
          choices={value === UNDECIDED ? [[UNDECIDED, t('intervalImport.choose')], ...choices] : choices}
          value={value}
          pick={(queueId) => assign([label], queueId)}
        />
      ))}
      {undecided.length > 0 && rows.length > 1 && (
        <button type="button" onClick={() => assign(undecided, '')}>
          {t('intervalImport.leaveRestOut', { count: undecided.length })}
        </button>
      )}
    </section>
  );
}

interface MappingProps {
  name: string;
  detail: string;
  choices: Option[];
  value: string;
  pick: (value: string) => void;
}

/** A column or a queue of the file, and what it becomes. */
function MappingRow({ name, detail, choices, value, pick }: MappingProps): ReactNode {
  return (
    <div className="mapping-row">
      <p className="token">
        {name}
        <span className="small quiet brief" title={detail}>
          {detail}
        </span>
      </p>
      <select
        aria-label={name}
        aria-invalid={value === UNDECIDED}
        value={value}
        onChange={({ target }) => pick(target.value)}
      >
        <Options of={choices} />
      </select>
    </div>
  );
}

function UnreadableRows({ plan, options, change }: PlanProps): ReactNode {
  const t = useText();
  const { unreadableRowCount: count, unreadableRows: rows } = plan;
  if (count === 0) return <Problems of={plan} option="skipping_unreadable_rows" />;
  return (
    <section>
      <h3>{t('intervalImport.unreadable', { count, total: plan.rowCount })}</h3>
      <Problems of={plan} option="skipping_unreadable_rows" />
      <label className="tick">
        <input
          type="checkbox"
          checked={options.skippingUnreadableRows ?? false}
          onChange={({ target }) => change({ skippingUnreadableRows: target.checked })}
        />
        {t('intervalImport.skipping')}
      </label>
      <ul className="small token">
        {rows.map(({ rowNumber, message }) => (
          <li key={rowNumber + message}>
            <span className="quiet">{t('intervalImport.row', { number: rowNumber })}</span> <ServerText of={message} />
          </li>
        ))}
        {count > rows.length && (
          <li className="quiet">{t('intervalImport.unreadableMore', { count: count - rows.length })}</li>
        )}
      </ul>
    </section>
  );
}
