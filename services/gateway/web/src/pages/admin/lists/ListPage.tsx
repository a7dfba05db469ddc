import { Link } from '@tanstack/react-router';
import { useVirtualizer } from '@tanstack/react-virtual';
import { useMemo, useRef, type ReactNode } from 'react';

import { useTitle } from '../../../app/title';
import { phone } from '../../../format/names';
import { matcher } from '../../../format/text';
import type { MessageId } from '../../../i18n/languages';
import { useFormats, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { useSetup } from '../changes/context';
import { textOf, textsOf, type Item, type Kind } from '../changes/edits';
import { Review } from '../changes/Review';
import { DraftInput } from '../fields/Fields';
import { Form } from '../fields/scope';
import { agentsOf } from '../fields/Skills';
import { useAddress } from './address';
import { Editable, ItemActions, Kept, Tag } from './ItemParts';
import { NewItem } from './NewItem';

const ROW_PX = 34;

interface Props {
  kind: Kind;
  title: MessageId;
  form: () => ReactNode;
}

/** A list, the form of its chosen entry, and the pending changes. */
export function ListPage({ kind, title, form: Fields }: Props): ReactNode {
  const t = useText();
  const { items, item, name, title: titleOf, revision } = useSetup();
  const [{ id }, go] = useAddress();
  useTitle(t(title));
  const chosen = id ? item(kind, id) : undefined;
  return (
    <main id="main" className="listing">
      <section className="pane column" aria-labelledby="list-title">
        <div className="heading">
          <h1 id="list-title">{t(title)}</h1>
          <NewItem kind={kind} done={(key) => go({ id: key, q: undefined })} />
        </div>
        <ItemList kind={kind} chosen={chosen} />
      </section>
      <section className="pane column form">
        {chosen ? (
          <Form key={id} item={chosen}>
            <div className="heading">
              <h2 className="title">
                {phone(titleOf(chosen))}{' '}
                {kind !== 'contract' && <span className="quiet">{name(chosen.companyId)}</span>}
              </h2>
              <ItemActions of={chosen} />
            </div>
            <Editable of={chosen}>
              <Fields />
            </Editable>
            <Kept />
          </Form>
        ) : (
          revision && (
            <p className="lead quiet">{items(kind).length > 0 ? t('setup.choose') : t('setup.first', { kind })}</p>
          )
        )}
      </section>
      <Review />
    </main>
  );
}

export function OperatorPage({ title, form: Fields }: Omit<Props, 'kind'>): ReactNode {
  const t = useText();
  const { items, read } = useSetup();
  useTitle(t(title));
  const [operator] = items('operator');
  return (
    <main id="main" className="listing single">
      <section className="pane column form">
        <h1>{t(title)}</h1>
        <Late of={read} />
        {operator && (
          <Form item={operator}>
            <Fields />
          </Form>
        )}
        <Kept />
      </section>
      <Review />
    </main>
  );
}

/** The entries of a kind under their clients, with a search field. Only those in view are in the page. */
export function ItemList({ kind, chosen }: { kind: Kind; chosen?: Item }): ReactNode {
  const t = useText();
  const { number } = useFormats();
  const { items, name, title: titleOf, read } = useSetup();
  const [{ q = '', client: filter }, go] = useAddress();
  const frame = useRef<HTMLDivElement>(null);
  const [all, agents] = [items(kind), items('agent')];
  const matches = matcher(q);
  const found = all.filter(
    (it) =>
      (!filter || !it.companyId || it.companyId === filter || it.key === chosen?.key) &&
      matches(`${titleOf(it)} ${phone(it.key)} ${name(it.companyId)}`),
  );
  const clients = ['', ...items('company').map((it) => it.key)];
  const rows = clients.flatMap((client): (Item | string)[] => {
    const own = found.filter((it) => it.companyId === client);
    return client && own.length > 0 ? Array.of<Item | string>(client).concat(own) : own;
  });
  const members = useMemo(() => {
    const counts = new Map<string, number>();
    for (const { value } of agents)
      for (const id of [textOf(value.team), ...textsOf(value.skills).map((it) => it.split(' ')[0] ?? '')])
        counts.set(id, (counts.get(id) ?? 0) + 1);
    return counts;
  }, [agents]);
  const figure = (it: Item) => {
    if (kind === 'queue') return number(agentsOf(it, agents).length);
    if (kind === 'contract') return t('setup.contract.version', { version: textOf(it.value.version) });
    return kind === 'team' || kind === 'skill' ? number(members.get(it.key) ?? 0) : '';
  };
  const list = useVirtualizer({
    count: rows.length,
    getScrollElement: () => frame.current,
    estimateSize: () => ROW_PX,
    overscan: 10,
  });
  const search = t('setup.search');
  return (
    <>
      <DraftInput
        type="search"
        data-key="F"
        aria-label={search}
        placeholder={search}
        value={q}
        change={(it) => go({ q: it || undefined })}
      />
      <Late of={read} />
      <div ref={frame} className="grows entries">
        <div style={{ height: list.getTotalSize() }}>
          {list.getVirtualItems().map(({ index, start }) => {
            const row = rows[index] ?? '';
            if (typeof row === 'string')
              return (
                <b key={row} className="cut" style={{ top: start }}>
                  {name(row)}
                </b>
              );
            return (
              <Link
                key={row.key}
                to="."
                search={(old) => ({ ...old, id: row.key })}
                resetScroll={false}
                className={row.key === chosen?.key ? 'open' : ''}
                style={{ top: start }}
              >
                <span className={`cut ${row.change ?? ''}`}>{phone(titleOf(row, true))}</span>
                <Tag of={row} />
                <span className="figure">{figure(row)}</span>
              </Link>
            );
          })}
        </div>
      </div>
      <p className="small quiet">
        {t('setup.countOf', { count: found.length, total: all.length })}
        {['queue', 'team', 'skill'].includes(kind) && ` · ${t('setup.figures')}`}
      </p>
    </>
  );
}
