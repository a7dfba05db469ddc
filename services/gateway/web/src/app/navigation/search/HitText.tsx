/** What the header's search and an agent's search both show. */

import type { ReactNode } from 'react';

import { useFormats, useText } from '../../../i18n/text';
import { Highlighted, splitAtMatches, wordsOfQuery } from '../../../report/speech/Highlighted';
import type { Hit, Section } from './hits';

/** The server's limit, in bytes. */
const QUERY_LEN_MAX = 200;

/** Why the server would refuse a query. */
export function refusalOf(query: string): 'search.tooLong' | 'search.noWords' | false {
  if (new TextEncoder().encode(query).length > QUERY_LEN_MAX) return 'search.tooLong';
  return wordsOfQuery(query).length === 0 && 'search.noWords';
}

export function SearchStatus(props: { sections: Section[]; empty: boolean; searchesText: boolean }): ReactNode {
  const { sections, empty, searchesText } = props;
  const t = useText();
  const [pending, incomplete] = [sections.some((it) => it.pending), sections.some((it) => it.incomplete)];
  const none = empty && !pending && !incomplete;
  return (
    <div role="status" className="quiet">
      {pending && <p>{t('search.pending')}</p>}
      {incomplete && <p>{t('search.incomplete')}</p>}
      {none && (
        <p>
          {t('search.none')} {searchesText && t('search.wholeWords')}
        </p>
      )}
      <span className="unseen">
        {sections.flatMap(({ kind, failure }) => (failure ? t('search.failed', { kind }) : [])).join('. ')}
      </span>
    </div>
  );
}

export function HitText(props: { of: Hit; words: string[]; severalClients?: boolean }): ReactNode {
  const { of, words, severalClients } = props;
  const { title, detail, client, atMs } = of;
  const { locale, zone } = useFormats();
  // Only two lines are shown, so a long text begins shortly before its first match.
  const [lead = '', ...rest] = splitAtMatches(title, words);
  const text = rest.length > 0 ? lead.replace(/^.{20,}\s(.{20,})$/su, '…$1') + rest.join('') : title;
  return (
    <>
      <span>
        <span className="two-lines" dir="auto">
          <Highlighted text={text} words={words} />
        </span>{' '}
        {atMs !== undefined && (
          <time className="small quiet">
            {new Date(atMs).toLocaleDateString(locale, { timeZone: zone, dateStyle: 'medium' })}
          </time>
        )}
      </span>{' '}
      <span className="small quiet">
        <span className="brief">
          <Highlighted text={detail} words={words} />
        </span>{' '}
        {severalClients && client && (
          <span className="brief" title={client}>
            {client}
          </span>
        )}
      </span>
    </>
  );
}
