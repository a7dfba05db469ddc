import { Children, useEffect, useRef, type ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import type { Editor } from './useEditor';
import { nameOf, piecesOf } from './variables';

/** The client's canned replies. A `#` in the composer searches them too. */
export function CannedReplies({ editor }: { editor: Editor }): ReactNode {
  const { canned, search, setSearch, found, active, insert, choose, draft } = editor;
  const t = useText();
  const list = useRef<HTMLUListElement>(null);
  useEffect(() => {
    if (active && search.index > 0) list.current?.querySelector('.active')?.scrollIntoView({ block: 'nearest' });
  }, [active, search.index]);
  const total = canned.data?.replies.length ?? 0;
  if (total === 0) return <Late of={canned} />;
  return (
    <section className="canned" aria-label={t('canned.title')}>
      <div className="spread">
        <h2>{t('canned.title')}</h2>
        <span className="small quiet">{t('canned.hint')}</span>
      </div>
      <input
        type="search"
        aria-label={t('canned.search')}
        placeholder={t('canned.search')}
        value={search.text}
        onChange={({ target }) => setSearch({ text: target.value, inline: false, index: 0 })}
        onKeyDown={(event) => !event.nativeEvent.isComposing && choose(event.key) && event.preventDefault()}
      />
      <ul ref={list}>
        {found.map((it) => (
          <li key={it.cannedReplyId} className={it === active && (search.text || search.inline) ? 'active' : ''}>
            <button type="button" onClick={() => insert(it)}>
              <span className="spread">
                <span>{it.title}</span>
                <span className="small quiet">
                  {it.cannedReplyId === draft.cannedReplyId
                    ? t('canned.inserted')
                    : [it.shortcut && `#${it.shortcut}`, it.language.toUpperCase()].filter(Boolean).join(' · ')}
                </span>
              </span>
              <span className="small quiet cut">
                {Children.toArray(piecesOf(it.text).map((piece, index) => variableInBold(piece, index)))}
              </span>
            </button>
          </li>
        ))}
      </ul>
      <p className="small quiet" role="status">
        {search.text && t('canned.count', { count: found.length, total })}
        <span className="unseen"> {(search.text || search.inline) && active?.title}</span>
      </p>
    </section>
  );
}

const variableInBold = (piece: string, index: number): ReactNode => (index % 2 ? <b>{nameOf(piece)}</b> : piece);
