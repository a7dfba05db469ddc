import { Link } from '@tanstack/react-router';
import { useState, type ReactNode } from 'react';

import type { Difference, FieldProblem } from '../../../api/admin/configuration';
import { phone } from '../../../format/names';
import { useServerText, useText } from '../../../i18n/text';
import { useFieldSource, useSetup } from './context';
import { changeOf, idOf, isFields, same, type Edit, type Fields, type Json, type Kind } from './edits';
import { SECTIONS, useWords } from './words';

const PAGE_SIZE = 50;
const GROUPS = [
  ['removed', 'setup.review.removed'],
  ['added', 'setup.review.added'],
  ['edited', 'setup.review.edited'],
] as const;

/** A definition before and after a change. */
export interface Delta {
  kind: Kind;
  key: string;
  companyId: string;
  change: Edit['change'];
  before: Fields;
  after: Fields;
  note?: string;
}

const parsed = (json: string) => JSON.parse(json || '{}') as Fields;

export const deltaOf = (it: Difference): Delta => ({
  kind: it.kind as Kind,
  key: it.key,
  companyId: it.companyId,
  change: changeOf(it.change),
  before: parsed(it.beforeJson),
  after: { ...parsed(it.afterJson), ...(it.secretChanged && { sip_password: '*' }) },
});

export function useDeltaTitles(): (it: Delta) => string {
  const { title } = useSetup();
  return (it) => phone(title({ ...it, value: { ...it.before, ...it.after } }));
}

/** Changes with their old and new values, removals first. */
export function Differences({ of, undo }: { of: Delta[]; undo?: (it: Delta) => void }): ReactNode {
  const t = useText();
  const [limit, setLimit] = useState(PAGE_SIZE);
  return GROUPS.map(([change, title]) => {
    const group = of.filter((it) => it.change === change);
    if (group.length === 0) return null;
    return (
      <section key={change} className="deltas">
        <h3 className={change === 'removed' ? 'missed' : ''}>{t(title, { count: group.length })}</h3>
        <ul>
          {group.slice(0, limit).map((it) => (
            <Row key={idOf(it)} of={it} undo={undo} />
          ))}
        </ul>
        {group.length > limit && (
          <button type="button" className="link small" onClick={() => setLimit(limit * 4)}>
            {t('setup.more')}
          </button>
        )}
      </section>
    );
  });
}

function Row({ of, undo }: { of: Delta; undo?: (it: Delta) => void }): ReactNode {
  const t = useText();
  const words = useWords();
  const { name } = useSetup();
  const { before, after, change } = of;
  const compared = change === 'edited' || (change === 'added' && Object.keys(before).length > 0);
  const keys = compared
    ? Object.keys({ ...before, ...after }).filter((key) => key !== 'keep_secret' && !same(before[key], after[key]))
    : [];
  // A contract's title has its client already.
  const [title, owner] = [useDeltaTitles()(of), of.kind === 'contract' ? '' : of.companyId];
  return (
    <li className={change}>
      <div>
        {words.kind(of.kind)} <b>{title}</b>
        {owner && `, ${name(owner)}`}
        {keys.map((key) => {
          const sides = differing(before[key], after[key]);
          const [old, next] = (key === 'sellers' || key === 'invoicing' ? changedDetails(sides) : sides).map((it) =>
            words.value(key, it),
          );
          return (
            <p key={key} className="small clamped">
              <span className="quiet">
                {key === 'name' && /agent|person/.test(of.kind) ? t('people.name') : words.label(key)}:
              </span>{' '}
              {old !== '–' && <del>{old}</del>} {(next !== '–' || old === '–') && <ins>{next}</ins>}
            </p>
          );
        })}
        {of.note && <p className="small quiet">{of.note}</p>}
      </div>
      {undo && (
        <button
          type="button"
          className="link small"
          aria-label={`${t('setup.undo')}: ${title}`}
          onClick={() => undo(of)}
        >
          {t('setup.undo')}
        </button>
      )}
    </li>
  );
}

const only = (list: Json[], other: Json[]) => list.filter((it) => !other.some((entry) => same(it, entry)));

/** Of two lists, only the entries that the other lacks. */
function differing(before: Json | undefined, after: Json | undefined): (Json | undefined)[] {
  if (!Array.isArray(before) || !Array.isArray(after)) return [before, after];
  const lists = [only(before, after), only(after, before)];
  return lists.some((it) => it.length > 0) ? lists : [before, after];
}

/** Of one party of invoices, only its name and the keys that differ: all of them would not fit. */
function changedDetails(sides: (Json | undefined)[]): (Json | undefined)[] {
  const [before, after] = sides.map((it) => (Array.isArray(it) && it.length === 1 ? it[0] : it));
  if (!isFields(before) || !isFields(after)) return sides;
  const keys = Object.keys({ ...before, ...after }).filter((key) => !same(before[key], after[key]));
  const shown = before.name ? ['name', ...keys] : keys;
  return [0, 1].map((side) =>
    Object.fromEntries(shown.map((key) => [key, changedDetails([before[key], after[key]])[side] ?? ''])),
  );
}

/** A sentence of the server, with names in the place of ids, and labels in the place of keys. */
export function Reason({ of }: { of: string }): ReactNode {
  const { name } = useFieldSource();
  const { label, option } = useWords();
  const text = useServerText()(of);
  // Only a translation tells the document's keys, in backticks, from the user's values.
  const labelled = text === of ? of : text.replaceAll(/`([^`]+)`/g, (_, key: string) => `«${option(label(key))}»`);
  const named = labelled.replaceAll(/(?<![`«])\b[a-z]{3}_[a-z0-9-]+/g, name);
  return <span lang={/[а-я]/.test(text) ? undefined : 'en'}>{named.charAt(0).toUpperCase() + named.slice(1)}</span>;
}

/** Problems or notices, each with a link to its form. */
export function Findings({ of, className }: { of: FieldProblem[]; className: string }): ReactNode {
  const { item, title, setReviewing } = useSetup();
  return of.slice(0, PAGE_SIZE).map((it) => {
    const found = item(it.kind as Kind, it.key);
    const signIn = found?.kind === 'person' && found.change === 'added';
    const [section, id] = signIn ? ['agents', String(found.value.agent)] : [SECTIONS[it.kind as Kind], it.key];
    return (
      <p key={`${idOf(it)} ${it.field} ${it.reason}`} className={`finding ${className}`}>
        {found && (
          <Link to="/setup/$section" params={{ section }} search={{ id }} onClick={() => setReviewing(false)}>
            {phone(title(found))}
          </Link>
        )}
        {found && ': '}
        <Reason of={it.reason} />
      </p>
    );
  });
}
