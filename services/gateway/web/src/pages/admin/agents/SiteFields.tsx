/** The site of an agent, and the operator's names of all sites. */

import { useRef, type ReactNode } from 'react';

import { compareNames } from '../../../format/text';
import { wordsOf } from '../../../format/ids';
import { useText } from '../../../i18n/text';
import { useSetup } from '../changes/context';
import { partsOf, textOf } from '../changes/edits';
import { useWords } from '../changes/words';
import { DraftInput, Labelled, Problems } from '../fields/Fields';
import { Section } from '../fields/Groups';
import { useBound, usePlace } from '../fields/scope';
import { siteIds, siteOf } from './sites';

/** Typing picks a known site, or adds one to the operator in the same change set. */
export function SiteField(): ReactNode {
  const bound = useBound('site');
  const { item } = usePlace();
  const { items, name, update } = useSetup();
  const [operator] = items('operator');
  const [listed, agents, site] = [partsOf(operator?.value.sites), items('agent'), textOf(bound.value)];
  /** The entry that the last keystroke added. */
  const typed = useRef('');
  const type = (text: string) => {
    const others = agents.filter((it) => it.key !== item.key);
    const needed =
      partsOf(operator?.saved?.sites).some((it) => it.id === site) ||
      (typed.current !== site && (bound.saved === site || others.some((it) => it.value.site === site)));
    const kept = needed ? listed : listed.filter((it) => it.id !== site);
    // The agent's saved site is known too, also when no other agent has it.
    const { id, entry } = text ? siteOf(text, kept, [...others, { ...item, value: item.saved ?? {} }]) : {};
    const sites = entry ? [...kept, entry] : kept;
    typed.current = textOf(entry?.id);
    bound.set(id);
    if (operator) update(operator, { sites: sites.length > 0 ? sites : undefined });
  };
  return (
    <Labelled k="site" bound={bound}>
      {(control) => (
        <>
          <DraftInput {...control} list={`${control.id}-list`} maxLength={100} value={name(site)} change={type} />
          <datalist id={`${control.id}-list`}>
            {siteIds(listed, agents).map((id) => (
              <option key={id} value={name(id)} />
            ))}
          </datalist>
        </>
      )}
    </Labelled>
  );
}

/** A field for each site, also for those that agents have and the list lacks. An emptied name leaves the list. */
export function SiteNames(): ReactNode {
  const t = useText();
  const { label } = useWords();
  const bound = useBound('sites');
  const agents = useSetup().items('agent');
  const [listed, saved] = [partsOf(bound.value), partsOf(bound.saved)];
  const ids = siteIds([...saved, ...listed], agents);
  const savedName = (id: string) => textOf(saved.find((it) => it.id === id)?.name) || wordsOf(id);
  const rename = (id: string, name: string) => {
    const sites = ids.flatMap((it) =>
      it === id ? (name ? [{ id, name }] : []) : listed.filter((one) => one.id === it),
    );
    bound.set(sites.length > 0 ? sites : undefined);
  };
  return (
    <Section title={label('sites')}>
      <p className="whole small quiet">{t('setup.sites.note')}</p>
      {ids
        .toSorted((one, other) => compareNames(savedName(one), savedName(other)))
        .map((id) => {
          const [name = '', former] = [listed, saved].map((all) => textOf(all.find((it) => it.id === id)?.name));
          const count = agents.filter((it) => it.value.site === id).length;
          // The label stays while the name is typed.
          const named = former || (agents.some((it) => it.saved?.site === id) ? wordsOf(id) : label('site'));
          return (
            <label key={id} className={`entry ${name === former ? '' : 'edited'}`}>
              <span className="caption small quiet">{`${named}, ${t('setup.agentCount', { count })}`}</span>
              <DraftInput
                placeholder={t('setup.sites.unnamed')}
                maxLength={100}
                value={name}
                change={(it) => rename(id, it)}
              />
            </label>
          );
        })}
      <Problems of={bound.all} />
    </Section>
  );
}
