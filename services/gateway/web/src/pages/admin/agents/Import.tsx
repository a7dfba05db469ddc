import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { Link, useNavigate } from '@tanstack/react-router';
import { useMemo, useState, type ReactNode } from 'react';

import { base64, planAgentImport, type ImportPlan, type SheetCell } from '../../../api/admin/configuration';
import { useTitle } from '../../../app/title';
import { useText } from '../../../i18n/text';
import { FilePicker } from '../../../parts/FilePicker';
import { Failed, Refusal } from '../../../parts/Why';
import { useSetup } from '../changes/context';
import { merge, wire } from '../changes/edits';
import { useWords } from '../changes/words';
import { Options, type Option } from '../fields/Fields';
import { csv, download } from '../lists/download';
import { CODE_PAGES, readSpreadsheet, SPREADSHEET_FILES, type Spreadsheet } from '../lists/spreadsheet';
import { ReadyRows, RefusedRows } from './ImportRows';

const FILE_BYTES_MAX = 2_000_000;
const FIELDS = [
  'name',
  'first_name',
  'last_name',
  'public_name',
  'staff_number',
  'email',
  'team',
  'site',
  'skills',
  'channels',
  'extension',
  'password',
  'id',
];

/** Agents from a spreadsheet: what each row would do, and the refused ones to mend. */
export function Import(): ReactNode {
  const t = useText();
  const navigate = useNavigate();
  const { label } = useWords();
  const { edits, change, saved, revision, setReviewing } = useSetup();
  const [source, setSource] = useState<Spreadsheet>();
  const [columns, setColumns] = useState<string[]>([]);
  const [corrections, setCorrections] = useState<SheetCell[]>([]);
  useTitle(t('setup.import.title'));
  const pending = useMemo(() => wire(edits), [edits]);
  const read = useQuery({
    queryKey: ['import', source?.chosenAt, source?.codePage, columns, corrections, revision, pending],
    queryFn: ({ signal }) => {
      const { bytes = new Uint8Array(), codePage } = source ?? {};
      if (bytes.length > FILE_BYTES_MAX) throw new Refusal(t('setup.import.tooLarge'));
      const content = base64(codePage ? new TextEncoder().encode(new TextDecoder(codePage).decode(bytes)) : bytes);
      return planAgentImport({ content, columns, corrections, edits: pending }, signal);
    },
    enabled: source !== undefined,
    placeholderData: keepPreviousData,
    retry: false,
    gcTime: 0,
  });
  const open = async (file: File) => {
    const chosen = await readSpreadsheet(file);
    setColumns([]);
    setCorrections([]);
    setSource(chosen);
  };
  const correct = (cell: SheetCell) =>
    setCorrections((old) => [
      ...old.filter((it) => it.rowNumber !== cell.rowNumber || it.columnNumber !== cell.columnNumber),
      cell,
    ]);
  const plan = read.data;
  const accept = async (of: ImportPlan) => {
    await navigate({ to: '/setup/agents' });
    change((next) => merge(next, saved, of.edits as ReturnType<typeof wire>));
    setReviewing(true);
  };
  const saveTemplate = () => download('agents-template.csv', csv([t('setup.import.templateHeadings').split(', ')]));
  const fields: Option[] = [
    ['', t('setup.import.skipped')],
    ...FIELDS.map((it): Option => [it, label(`import_${it}`)]),
  ];
  return (
    <main id="main" className={plan ? 'with-side' : ''}>
      <section className="pane">
        <p className="small quiet">
          <Link to="/setup/agents">{t('setup.nav.agents')}</Link> / {t('setup.import')} {source && `/ ${source.name}`}
        </p>
        {plan ? <Summary of={plan} /> : <h1 className="large">{t('setup.import.title')}</h1>}
        <Failed of={read} />
        {!plan && (
          <>
            <p className="lead">{t('setup.import.lead')}</p>
            <FilePicker className="drop" accept={SPREADSHEET_FILES} pick={(file) => void open(file)}>
              {t(read.isFetching ? 'setup.import.reading' : 'setup.import.drop')}
            </FilePicker>
            <button type="button" className="link" onClick={saveTemplate}>
              {t('setup.import.template')}
            </button>
          </>
        )}
        {plan && <RefusedRows of={plan} correct={correct} />}
        {plan && <ReadyRows of={plan} />}
      </section>
      {plan && source && (
        <section className="pane column side-form" aria-labelledby="how-read">
          <h2 id="how-read">{t('setup.import.how')}</h2>
          <div className="small quiet">
            {plan.sheet && `${t('setup.import.sheet', { name: plan.sheet })} `}
            {t('setup.import.headings', { row: plan.headingRowNumber })}{' '}
            <FilePicker className="link" accept={SPREADSHEET_FILES} pick={(file) => void open(file)}>
              {t('setup.import.replace')}
            </FilePicker>
          </div>
          <div className="grows">
            {source.codePage && (
              <label className="mapping">
                {t('setup.import.codePage')}
                <select
                  value={source.codePage}
                  onChange={({ target }) => setSource({ ...source, codePage: target.value })}
                >
                  <Options of={CODE_PAGES.map((it) => [it, it])} />
                </select>
              </label>
            )}
            {plan.columns.map(({ heading, field }, index) => (
              // oxlint-disable-next-line react/no-array-index-key -- headings may repeat
              <label key={index} className="mapping">
                {heading || '–'}
                <select
                  value={columns[index] ?? field}
                  onChange={({ target }) =>
                    setColumns(
                      plan.columns.map((it, at) =>
                        at === index ? target.value : it.field === target.value ? '' : it.field,
                      ),
                    )
                  }
                >
                  <Options of={fields} />
                </select>
              </label>
            ))}
          </div>
          <p className="small quiet">{t('setup.import.joins')}</p>
          <div className="spread">
            <button
              type="button"
              className="main"
              disabled={plan.edits.length === 0 || read.isFetching}
              onClick={() => void accept(plan)}
            >
              {t('setup.import.accept', { count: plan.edits.length })}
            </button>
            <Link className="file" to="/setup/agents">
              {t('action.cancel')}
            </Link>
          </div>
        </section>
      )}
    </main>
  );
}

function Summary({ of: { rows } }: { of: ImportPlan }): ReactNode {
  const t = useText();
  const count = (change: string) => rows.filter((it) => it.problems.length === 0 && it.change === change).length;
  const refused = rows.filter((it) => it.problems.length > 0).length;
  const shares = [
    ['new', count('CHANGE_KIND_ADDED'), 'setup.import.new'],
    ['updated', count('CHANGE_KIND_CHANGED'), 'setup.import.updated'],
    ['unchanged', count('CHANGE_KIND_UNSPECIFIED'), 'setup.import.unchanged'],
    ['refused', refused, 'setup.import.refused'],
  ] as const;
  return (
    <>
      <h1 className="large">
        {t('setup.import.verdict', { ready: rows.length - refused, total: rows.length, refused })}
      </h1>
      <p className="lead">{t('setup.import.stay')}</p>
      <div className="shares" aria-hidden="true">
        {shares.map(
          ([name, size]) => size > 0 && <i key={name} className={`share-${name}`} style={{ flexGrow: size }} />,
        )}
      </div>
      <p className="acts small legend-of-shares">
        {shares.map(([name, size, text]) => (
          <span key={name}>
            <i className={`share-${name}`} /> {t(text)}: <b>{size}</b>
          </span>
        ))}
      </p>
    </>
  );
}
