import { useState, type ReactNode } from 'react';

import type { Thread } from '../../../api/desk/threads';
import type { ThreadHit } from '../../../app/navigation/search/hits';
import { HitText } from '../../../app/navigation/search/HitText';
import { phone } from '../../../format/names';
import { useText } from '../../../i18n/text';
import { wordsOfQuery } from '../../../report/speech/Highlighted';
import { addressOf, mergeTargets } from '../actions/threadFacts';
import { DeskSearchStatus, MoreHits, useDeskSearch } from './DeskSearch';

interface Props {
  agentId: string;
  thread: Thread;
}

/** The choice of the thread that goes on, as the field `target`. */
export function MergeFields({ agentId, thread }: Props): ReactNode {
  const t = useText();
  const { customer } = thread;
  const [text, setText] = useState(addressOf(thread) || (customer?.name ?? ''));
  const [target, choose] = useState<ThreadHit>();
  const query = text.trim();
  const type = (typed: string) => {
    setText(typed);
    // Enter in the search must not merge into a thread that is no longer listed.
    choose(undefined);
  };
  const summary = (subject: string, name: string, address: string) => (
    <dd>
      <b dir="auto">{subject || t('merge.noSubject')}</b>
      <br />
      <bdi>{[...new Set([name, phone(address)])].filter(Boolean).join(', ') || t('desk.customer')}</bdi>
    </dd>
  );
  return (
    <>
      <label>
        {t('merge.find')}
        <input
          ref={(field) => field?.setCustomValidity(target ? '' : t('merge.choose'))}
          type="search"
          autoComplete="off"
          value={text}
          onChange={(event) => type(event.target.value)}
        />
      </label>
      {query && <Targets key={query} {...{ agentId, thread, query, target, choose }} />}
      <div role="status" className="merge-summary">
        {target && (
          <dl>
            <dt className="small quiet">{t('merge.source')}</dt>
            {summary(thread.case?.title || thread.subject, customer?.name ?? '', addressOf(thread))}
            <dt className="small quiet">{t('merge.target')}</dt>
            {summary(target.subject, target.customerName, target.customerAddress)}
          </dl>
        )}
        {target && target.customerId !== customer?.customerId && <p className="missed">{t('merge.otherCustomer')}</p>}
      </div>
      <input type="hidden" name="target" value={target?.threadId ?? ''} />
    </>
  );
}

function Targets(
  props: Props & { query: string; target: ThreadHit | undefined; choose: (target: ThreadHit | undefined) => void },
): ReactNode {
  const { agentId, thread, query, target, choose } = props;
  const t = useText();
  const sections = useDeskSearch(agentId, query, [{ companyId: thread.companyId, companyName: '' }]);
  const hits = mergeTargets(sections, thread);
  return (
    <div>
      <fieldset className="merge-targets" aria-label={t('merge.target')}>
        {hits.map((it) => (
          <label key={it.thread?.threadId} className="choice">
            <input
              type="radio"
              name="hit"
              checked={it.thread?.threadId === target?.threadId}
              onChange={() => choose(it.thread)}
            />
            <span className="thread-hit">
              <HitText of={it} words={wordsOfQuery(query)} />
            </span>
          </label>
        ))}
      </fieldset>
      <MoreHits of={sections} />
      <DeskSearchStatus query={query} sections={sections} empty={hits.length === 0} />
    </div>
  );
}
