import { Link } from '@tanstack/react-router';
import { useVirtualizer } from '@tanstack/react-virtual';
import { lazy, Suspense, useMemo, useRef, useState, type ReactNode } from 'react';

import { useLanguage } from '../../../app/shell/Language';
import { useTitle } from '../../../app/title';
import { matcher, compareNames } from '../../../format/text';
import { useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { useSetup } from '../changes/context';
import { textOf, textsOf, titleOf, type Item } from '../changes/edits';
import { ReviewButton } from '../changes/Review';
import { useWords } from '../changes/words';
import { DraftInput, Options, optionsOf, type Option } from '../fields/Fields';
import { Cross } from '../fields/Groups';
import { agentsOf } from '../fields/Skills';
import { useAddress } from '../lists/address';
import { csv, download } from '../lists/download';
import { Tag } from '../lists/ItemParts';
import { NewItem } from '../lists/NewItem';
import { AgentForm } from './AgentForm';
import { channelsText } from './channels';
import { siteIds } from './sites';

const BulkActions = lazy(() => import('./BulkActions'));

const ROW_PX = 33;
const hasSkill = (entry: string, skill: string) => entry.split(' ')[0] === skill;

/** All agents, with filters, changes to several at once, and the form of the chosen one. */
export function Agents(): ReactNode {
  const t = useText();
  const { label, option } = useWords();
  const { language } = useLanguage();
  const { items, item, name, read, revision } = useSetup();
  const [{ id = '', q = '', team, site, skill, queue = '' }, go] = useAddress();
  const [ticked, setTicked] = useState<ReadonlySet<string>>(new Set());
  useTitle(t('setup.nav.agents'));
  const [all, people, served] = [items('agent'), items('person'), item('queue', queue)];
  const logins = useMemo(() => new Map(people.map((it) => [it.value.agent, textOf(it.value.login)])), [people]);
  const sites = useMemo(() => siteIds([], all), [all]);
  const found = useMemo(() => {
    const matches = matcher(q);
    return (served ? agentsOf(served, all) : all).filter(
      ({ key, value }) =>
        (!team || value.team === team) &&
        (!site || value.site === site) &&
        (!skill || textsOf(value.skills).some((it) => hasSkill(it, skill))) &&
        matches([value.name, value.public_name, value.sip_user, value.staff_number, logins.get(key)].join(' ')),
    );
  }, [all, served, logins, q, team, site, skill]);
  const chosen = item('agent', id);
  const selected = found.filter((it) => ticked.has(it.key));
  const filter = (key: 'team' | 'site' | 'skill', value: string | undefined, title: string, options: Option[]) => (
    <select aria-label={title} value={value ?? ''} onChange={({ target }) => go({ [key]: target.value || undefined })}>
      <Options of={[['', title], ...options]} />
    </select>
  );
  const save = () => {
    const headings = t('agents.sheetHeadings').split(', ');
    const rows = found.map(({ key, value }: Item) => {
      const skills = textsOf(value.skills)
        .map((it) => it.replace(/^\S+/, name))
        .join('; ');
      return [
        key,
        value.staff_number,
        value.name,
        // The import refuses a login that is no address.
        logins.get(key)?.includes('@') ? logins.get(key) : '',
        name(textOf(value.team)),
        name(textOf(value.site)),
        skills,
        channelsText(value, language === 'en' ? undefined : option),
        value.sip_user,
      ].map(textOf);
    });
    download('agents.csv', csv([headings, ...rows]));
  };
  const search = t('setup.agents.search');
  return (
    <main id="main" className={chosen ? 'with-side' : ''}>
      <section className="pane column" aria-labelledby="list-title">
        <div className="heading">
          <h1 id="list-title">{t('setup.nav.agents')}</h1>
          <div className="acts">
            <NewItem kind="agent" title={t('setup.agents.add')} done={(key) => go({ id: key })} />
            <Link className="file" to="/setup/import">
              {t('setup.import')}
            </Link>
            <ReviewButton />
          </div>
        </div>
        <div className="acts filters">
          <DraftInput
            type="search"
            data-key="F"
            aria-label={search}
            placeholder={search}
            value={q}
            change={(it) => go({ q: it || undefined })}
          />
          {filter('team', team, t('setup.agents.allTeams'), optionsOf(items('team')))}
          {filter(
            'site',
            site,
            t('setup.agents.allSites'),
            sites.map((it): Option => [it, name(it)]).toSorted((one, other) => compareNames(one[1], other[1])),
          )}
          {filter('skill', skill, t('setup.agents.allSkills'), optionsOf(items('skill')))}
          {served && (
            <span className="chips">
              <span>
                {label('queue')}: {titleOf(served)}
                <Cross label={titleOf(served)} onClick={() => go({ queue: undefined })} />
              </span>
            </span>
          )}
        </div>
        <Late of={read} />
        <Suspense>{selected.length > 0 && <BulkActions of={selected} />}</Suspense>
        <Table rows={found} chosen={id} ticked={ticked} setTicked={setTicked} />
        <p className="small quiet">
          {revision && all.length === 0 && `${t('setup.agents.none')} `}
          {t('setup.countOf', { count: found.length, total: all.length })} ·{' '}
          <button type="button" className="link" onClick={save}>
            {t('setup.agents.export')}
          </button>
        </p>
      </section>
      {chosen && <AgentForm key={id} of={chosen} close={() => go({ id: undefined })} />}
    </main>
  );
}

interface TableProps {
  rows: Item[];
  chosen: string;
  ticked: ReadonlySet<string>;
  setTicked: (keys: ReadonlySet<string>) => void;
}

function Table({ rows, chosen, ticked, setTicked }: TableProps): ReactNode {
  const t = useText();
  const { label, kind, option } = useWords();
  const { name } = useSetup();
  const frame = useRef<HTMLDivElement>(null);
  const list = useVirtualizer({
    count: rows.length,
    getScrollElement: () => frame.current,
    estimateSize: () => ROW_PX,
    overscan: 10,
  });
  const shown = list.getVirtualItems();
  const every = rows.length > 0 && rows.every((it) => ticked.has(it.key));
  const toggle = (key: string) =>
    setTicked(new Set(ticked.has(key) ? [...ticked].filter((it) => it !== key) : [...ticked, key]));
  return (
    <div ref={frame} className="grows">
      <table className="data agent-rows" aria-rowcount={rows.length + 1}>
        <thead>
          <tr>
            <th>
              <input
                type="checkbox"
                aria-label={t('setup.agents.selectAll')}
                checked={every}
                onChange={() => setTicked(new Set(every ? [] : rows.map((it) => it.key)))}
              />
            </th>
            <th>{kind('agent')}</th>
            <th className="wide">{label('team')}</th>
            <th className="wide">{label('site')}</th>
            <th className="wide">{label('skills')}</th>
            <th className="wide">{label('import_channels')}</th>
            <th className="r">{label('sip_user')}</th>
          </tr>
        </thead>
        <tbody>
          <tr aria-hidden="true" style={{ height: shown[0]?.start ?? 0 }} />
          {shown.flatMap(({ index }) =>
            rows.slice(index, index + 1).map((row) => {
              const [first = '', ...others] = textsOf(row.value.skills);
              const channels = channelsText(row.value, option);
              return (
                <tr key={row.key} aria-rowindex={index + 2} className={row.key === chosen ? 'open' : ''}>
                  <td>
                    <input
                      type="checkbox"
                      aria-label={t('setup.agents.select', { name: titleOf(row) })}
                      checked={ticked.has(row.key)}
                      onChange={() => toggle(row.key)}
                    />
                  </td>
                  <td>
                    <Link to="." search={(old) => ({ ...old, id: row.key })} resetScroll={false} className={row.change}>
                      {titleOf(row)}
                    </Link>{' '}
                    <Tag of={row} />
                  </td>
                  <td className="wide">{name(textOf(row.value.team))}</td>
                  <td className="wide">{name(textOf(row.value.site))}</td>
                  <td className="wide">
                    {first.replace(/^\S+/, name)}{' '}
                    {others.length > 0 && <span className="quiet">{t('setup.andMore', { count: others.length })}</span>}
                  </td>
                  <td className="wide" title={channels}>
                    {channels}
                  </td>
                  <td className="r">
                    <code>{textOf(row.value.sip_user)}</code>
                  </td>
                </tr>
              );
            }),
          )}
          <tr aria-hidden="true" style={{ height: list.getTotalSize() - (shown.at(-1)?.end ?? 0) }} />
        </tbody>
      </table>
    </div>
  );
}
