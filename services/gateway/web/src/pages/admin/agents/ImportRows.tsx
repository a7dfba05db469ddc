/** The rows of a spreadsheet: those to mend, and those that are ready. */

import { useState, type ReactNode } from 'react';

import type { ImportPlan, SheetCell } from '../../../api/admin/configuration';
import type { MessageId } from '../../../i18n/languages';
import { useServerText, useText } from '../../../i18n/text';
import { useSetup } from '../changes/context';
import { add, partsOf, textOf, textsOf, type Fields, type Kind } from '../changes/edits';
import { useWords } from '../changes/words';
import { csv, download } from '../lists/download';
import { channelsText } from './channels';

type Row = ImportPlan['rows'][number];

const REFUSED_COUNT_MAX = 100;
const FIRST_COUNT = 8;
const WIDE_KEYS = ['team', 'site', 'skills', 'channels'];

const CAUSES: Record<string, MessageId> = {
  TEAM_UNKNOWN: 'setup.cause.team',
  SKILL_UNKNOWN: 'setup.cause.skill',
  LEVEL_INVALID: 'setup.cause.level',
  CHANNEL_UNKNOWN: 'setup.cause.channel',
  CAPACITY_INVALID: 'setup.cause.capacity',
  EMAIL_INVALID: 'setup.cause.email',
  EXTENSION_INVALID: 'setup.cause.extension',
  DIGITS_LOST: 'setup.cause.digits',
  DUPLICATE: 'setup.cause.duplicate',
  TAKEN: 'setup.cause.taken',
  LOGIN_TAKEN: 'setup.cause.login',
  LOGIN_DIFFERS: 'setup.cause.differs',
  NAME_MISSING: 'setup.cause.name',
  NAME_AMBIGUOUS: 'setup.cause.ambiguous',
  ROW_INCOMPLETE: 'setup.cause.incomplete',
  ROW_TOO_LONG: 'setup.cause.long',
  ROW_TOTAL: 'setup.cause.total',
};

/** The causes that a new definition removes. */
const MISSING: Record<string, Kind> = { TEAM_UNKNOWN: 'team', SKILL_UNKNOWN: 'skill' };

const nameIn = ({ columns }: ImportPlan, row: Row) =>
  ['first_name', 'name', 'last_name']
    .map((field) => row.cells[columns.findIndex((it) => it.field === field)] ?? '')
    .join(' ')
    .trim();

export function RefusedRows({ of, correct }: { of: ImportPlan; correct: (cell: SheetCell) => void }): ReactNode {
  const t = useText();
  const { kind } = useWords();
  const serverText = useServerText();
  const { change, newId } = useSetup();
  const define = (what: Kind, name: string) => {
    const id = newId(what, name);
    change((edits) => add(edits, { kind: what, key: id }, { id, name }));
  };
  const rows = of.rows.filter((it) => it.problems.length > 0);
  if (rows.length === 0) return null;
  const why = ({ code, subject, reason }: Row['problems'][number]) =>
    CAUSES[code] ? t(CAUSES[code], { subject }) : serverText(reason);
  const heading = t('setup.import.why');
  const save = () =>
    download(
      'refused-agents.csv',
      csv([
        [...of.columns.map((it) => it.heading), heading],
        ...rows.map((it) => [...it.cells, it.problems.map(why).join(' ')]),
      ]),
    );
  return (
    <section className="area">
      <div className="spread">
        <h2>{t('setup.import.refusedRows')}</h2>
        <button type="button" className="link small" onClick={save}>
          {t('setup.import.download')}
        </button>
      </div>
      <table className="data import-rows mending">
        <thead>
          <tr>
            <th>{t('setup.import.row')}</th>
            <th className="wide">{kind('agent')}</th>
            <th className="wide">{t('setup.import.column')}</th>
            <th>{t('setup.import.value')}</th>
            <th>{heading}</th>
          </tr>
        </thead>
        <tbody>
          {rows.slice(0, REFUSED_COUNT_MAX).flatMap((row) =>
            row.problems.map((problem) => {
              const [{ rowNumber }, { columnNumber, suggestion }] = [row, problem];
              const [column, value = ''] = [of.columns[columnNumber - 1]?.heading, row.cells[columnNumber - 1]];
              const missing = MISSING[problem.code];
              const mend = (text: string) => text !== value && correct({ rowNumber, columnNumber, value: text });
              return (
                <tr key={`${rowNumber} ${columnNumber} ${problem.reason}`}>
                  <td className="quiet">{rowNumber}</td>
                  <td className="wide">{nameIn(of, row)}</td>
                  <td className="wide quiet">{column}</td>
                  <td>
                    {column !== undefined && (
                      <input
                        key={value}
                        aria-invalid
                        aria-label={`${column}, ${t('setup.import.row')} ${rowNumber}`}
                        defaultValue={value}
                        onBlur={({ target }) => mend(target.value)}
                        onKeyDown={(event) => event.key === 'Enter' && mend(event.currentTarget.value)}
                      />
                    )}
                  </td>
                  <td>
                    <div className="heading small">
                      {why(problem)}
                      {suggestion && (
                        <button type="button" className="small" onClick={() => mend(suggestion)}>
                          {t('setup.import.use', { value: suggestion })}
                        </button>
                      )}
                      {missing && (
                        <button type="button" className="small" onClick={() => define(missing, problem.subject)}>
                          {t('setup.import.define', { name: problem.subject })}
                        </button>
                      )}
                    </div>
                  </td>
                </tr>
              );
            }),
          )}
        </tbody>
      </table>
      {rows.length > REFUSED_COUNT_MAX && (
        <p className="small quiet">{t('setup.andMore', { count: rows.length - REFUSED_COUNT_MAX })}</p>
      )}
    </section>
  );
}

export function ReadyRows({ of }: { of: ImportPlan }): ReactNode {
  const t = useText();
  const { kind, label, option } = useWords();
  const { item, items, name } = useSetup();
  const [limit, setLimit] = useState(FIRST_COUNT);
  const rows = of.rows.filter((it) => it.problems.length === 0);
  if (rows.length === 0) return null;
  const edits = new Map(of.edits.map((it) => [it.key, it.json]));
  // The import adds the sites that the operator's list lacks in an edit of the operator.
  const operator = JSON.parse(of.edits.find((it) => it.kind === 'operator')?.json ?? '{}') as Fields;
  const sites = new Map(partsOf(operator.sites).map((it) => [it.id, textOf(it.name)]));
  for (const it of partsOf(items('operator')[0]?.value.sites)) sites.delete(it.id);
  const cell = (row: Row, key: string) => {
    const words = (agent: Fields) => {
      if (key === 'channels') return channelsText(agent, option);
      if (key !== 'skills') return sites.get(agent[key]) ?? name(textOf(agent[key]));
      return textsOf(agent.skills)
        .map((it) => it.replace(/^\S+/, name))
        .join(', ');
    };
    const known = item('agent', row.agentId)?.value;
    const old = known && words(known);
    const next = words({ ...known, ...(JSON.parse(edits.get(row.agentId) ?? '{}') as Fields) });
    return old && old !== next ? (
      <>
        <del>{old}</del> <ins>{next}</ins>
      </>
    ) : (
      next
    );
  };
  const changes: Record<string, MessageId> = {
    CHANGE_KIND_ADDED: 'setup.import.rowNew',
    CHANGE_KIND_CHANGED: 'setup.import.rowUpdated',
  };
  return (
    <section className="area">
      <div className="spread">
        <h2>{t('setup.import.readyRows')}</h2>
        {rows.length > limit && (
          <button type="button" className="link small" onClick={() => setLimit(limit * 25)}>
            {t('setup.more')}
          </button>
        )}
      </div>
      {sites.size > 0 && (
        <p className="small quiet">{t('setup.import.newSites', { names: [...sites.values()].join(', ') })}</p>
      )}
      <table className="data import-rows">
        <thead>
          <tr>
            <th>{t('setup.import.row')}</th>
            <th>{kind('agent')}</th>
            <th>{t('setup.import.change')}</th>
            {WIDE_KEYS.map((key) => (
              <th key={key} className="wide">
                {label(key === 'channels' ? 'import_channels' : key)}
              </th>
            ))}
            <th className="r">{label('sip_user')}</th>
          </tr>
        </thead>
        <tbody>
          {rows.slice(0, limit).map((row) => (
            <tr key={row.rowNumber}>
              <td className="quiet">{row.rowNumber}</td>
              <td>{cell(row, 'name')}</td>
              <td>{t(changes[row.change] ?? 'setup.import.unchanged')}</td>
              {WIDE_KEYS.map((key) => (
                <td key={key} className="wide">
                  {cell(row, key)}
                </td>
              ))}
              <td className="r">{cell(row, 'sip_user')}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
