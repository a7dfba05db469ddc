/** What the forms of all definitions have around their fields. */

import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { useSetup } from '../changes/context';
import { add, idOf, remove, textOf, type Item, type Kind } from '../changes/edits';
import { OwnProblems } from '../fields/Groups';
import { useAddress } from './address';

const TAGS = { added: 'setup.tag.added', edited: 'setup.tag.edited', removed: 'setup.tag.removed' } as const;
const OF_CLIENT: Kind[] = ['queue', 'flow', 'number', 'script', 'contract', 'inbox', 'canned_reply'];
const COPIED = new Set<Kind>(['queue', 'flow', 'calendar', 'script', 'canned_reply']);

export function Tag({ of }: { of: Item }): ReactNode {
  const t = useText();
  const faulty = useSetup().problems(of).length > 0;
  if (faulty) return <span className="pending faulty">{t('setup.tag.faulty')}</span>;
  return of.change && <span className="pending">{t(TAGS[of.change])}</span>;
}

export function ItemActions({ of }: { of: Item }): ReactNode {
  const t = useText();
  const { change, items, newId } = useSetup();
  const [, go] = useAddress();
  // What belongs to a client goes with it, and so does an agent's pending sign-in.
  const dependants = () => [
    ...(of.kind === 'company' ? OF_CLIENT.flatMap(items).filter((it) => it.companyId === of.key) : []),
    ...items('person').filter((it) => it.change === 'added' && it.value.agent === of.key),
  ];
  const undo = () => {
    const all = [of, ...(of.change === 'edited' ? [] : dependants())];
    change((edits) => all.forEach((it) => edits.delete(idOf(it))));
  };
  const retire = () => {
    const all = [of, ...dependants()];
    change((edits) => all.forEach((it) => remove(edits, it)));
  };
  const duplicate = () => {
    const key = of.value.name === undefined && of.value.title !== undefined ? 'title' : 'name';
    const name = t('setup.copyOf', { name: textOf(of.value[key]) });
    const id = newId(of.kind, name);
    change((edits) => add(edits, { kind: of.kind, key: id }, { ...of.value, id, [key]: name }, of.companyId));
    go({ id });
  };
  return (
    <div className="acts small">
      {of.change !== 'added' && (
        <Link to="/setup/revisions" search={{ kind: of.kind, q: of.key }}>
          {t('setup.history')}
        </Link>
      )}
      {COPIED.has(of.kind) && (
        <button type="button" className="link" onClick={duplicate}>
          {t('setup.duplicate')}
        </button>
      )}
      {of.change && (
        <button type="button" className="link" onClick={undo}>
          {t('setup.undo')}
        </button>
      )}
      {of.change !== 'removed' && of.change !== 'added' && (
        <button type="button" className="link" onClick={retire}>
          {t('setup.remove')}
        </button>
      )}
    </div>
  );
}

/** The fields of a definition, unless it is to be removed. */
export function Editable({ of, children }: { of: Item; children: ReactNode }): ReactNode {
  const t = useText();
  if (of.change === 'removed') return <p className="lead quiet">{t('setup.removing')}</p>;
  return (
    <>
      <OwnProblems />
      {children}
    </>
  );
}

export function Kept(): ReactNode {
  const t = useText();
  return <p className="small quiet kept-note">✓ {t('setup.kept')}</p>;
}
