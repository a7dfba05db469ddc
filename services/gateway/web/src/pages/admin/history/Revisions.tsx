import '../document/configuration.css';

import { useInfiniteQuery, useMutation, useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import {
  documentOf,
  planRestore,
  revisionQuery,
  revisionsQuery,
  type Revision,
  type WireEdit,
} from '../../../api/admin/configuration';
import { usePersonNames } from '../../../api/admin/personNames';
import { namesQuery } from '../../../api/names';
import { useTitle } from '../../../app/title';
import { useFormats, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { Failed, Refusal } from '../../../parts/Why';
import { useSetup } from '../changes/context';
import { deltaOf, Differences, useDeltaTitles } from '../changes/Differences';
import { merge } from '../changes/edits';
import { ReviewButton } from '../changes/Review';
import { useAddress } from '../lists/address';
import { download } from '../lists/download';
import { PlannedRevisions } from './PlannedRevisions';

/** Who changed what, newest first, and the way back to any revision. */
export function Revisions(): ReactNode {
  const t = useText();
  const person = usePersonNames();
  const { dayTime } = useFormats();
  const { name, promptTitle } = useSetup();
  const titleOfDelta = useDeltaTitles();
  const [{ id, kind, q }, go] = useAddress();
  const read = useInfiniteQuery(revisionsQuery(kind, q));
  // With these, `name` knows removed definitions too.
  useQuery(namesQuery());
  useTitle(t('setup.nav.revisions'));
  const rows = read.data?.pages.flatMap((it) => it.revisions) ?? [];
  const chosen = rows.find((it) => it.revision === id);
  const summary = ({ differences, differenceCount }: Revision) => {
    const more = kind ? 0 : differenceCount - differences.length;
    return `${differences.map((it) => titleOfDelta(deltaOf(it))).join(', ')} ${more > 0 ? t('setup.andMore', { count: more }) : ''}`;
  };
  return (
    <main id="main" className={chosen ? 'with-side' : ''}>
      <section className="pane">
        <div className="heading">
          <h1>
            {t('setup.nav.revisions')}{' '}
            {kind && q && <span className="quiet">{kind === 'prompt' ? promptTitle(q) : name(q)}</span>}
          </h1>
          <div className="acts">
            {kind && (
              <button type="button" onClick={() => go({ kind: undefined, q: undefined })}>
                {t('setup.history.all')}
              </button>
            )}
            <ReviewButton />
          </div>
        </div>
        <Late of={read} />
        {!kind && <PlannedRevisions />}
        <table className="data">
          <thead>
            <tr>
              <th>{t('setup.history.revision')}</th>
              <th>{t('setup.history.when')}</th>
              <th>{t('setup.history.author')}</th>
              <th className="wide">{t('setup.history.what')}</th>
            </tr>
          </thead>
          <tbody>
            {rows.map((it) => (
              <tr key={it.revision} className={it === chosen ? 'open' : ''}>
                <td>
                  <Link to="." search={(old) => ({ ...old, id: it.revision })} resetScroll={false}>
                    {t('setup.history.number', { revision: it.revision })}
                  </Link>
                </td>
                <td>{dayTime(it.appliedAtMs)}</td>
                <td>
                  {person(it.author)} {it.documented && <span className="small quiet">YAML</span>}
                  <Decision of={it} />
                </td>
                <td className="wide">
                  {it.withdrawn && <span className="pending">{t('setup.history.withdrawn')}</span>}{' '}
                  {it.comment && !it.proposalOutcome && <b>{it.comment}: </b>}
                  {summary(it)}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
        {read.hasNextPage && (
          <p className="foot">
            <button type="button" disabled={read.isFetching} onClick={() => void read.fetchNextPage()}>
              {t('setup.more')}
            </button>
          </p>
        )}
      </section>
      {chosen && <Chosen key={chosen.revision} of={chosen} whole={!kind} />}
    </main>
  );
}

/** It stands apart from the comment, in which an author can write anything. */
function Decision({ of: { proposalOutcome: outcome, decidedBy } }: { of: Revision }): ReactNode {
  const [t, person] = [useText(), usePersonNames()];
  if (!outcome) return null;
  return <div className="small">{t('setup.history.decided', { outcome, name: person(decidedBy) })}</div>;
}

function Chosen({ of, whole }: { of: Revision; whole: boolean }): ReactNode {
  const t = useText();
  const person = usePersonNames();
  const { dayTime } = useFormats();
  const { change, saved, setReviewing } = useSetup();
  const { revision } = of;
  const read = useQuery({ ...revisionQuery(revision), enabled: whole && of.differenceCount > of.differences.length });
  const restoring = useMutation({
    mutationFn: async () => {
      const { edits } = await planRestore(revision);
      if (edits.length === 0) throw new Refusal(t('setup.history.same'));
      change((next) => merge(next, saved, edits as WireEdit[]));
      setReviewing(true);
    },
  });
  const saving = useMutation({
    mutationFn: async () => download(`revision-${revision}.yaml`, await documentOf(revision)),
  });
  const title = t('setup.history.number', { revision });
  return (
    <section className="pane column side-form" aria-label={title}>
      <h2>{title}</h2>
      <p className="small quiet">
        {t('setup.history.by', { author: person(of.author), time: dayTime(of.effectiveAtMs) })}{' '}
        {of.comment && !of.proposalOutcome && <q>{of.comment}</q>}
      </p>
      <Decision of={of} />
      <Late of={read} />
      <div className="grows">
        <Differences of={((whole && read.data?.revision) || of).differences.map(deltaOf)} />
      </div>
      <p className="small quiet">{t('setup.history.note')}</p>
      <Failed of={{ error: restoring.error ?? saving.error }} />
      <div className="acts">
        <button type="button" className="main" disabled={restoring.isPending} onClick={() => restoring.mutate()}>
          {t('setup.history.restore')}
        </button>
        <button type="button" onClick={() => saving.mutate()}>
          {t('setup.download')}
        </button>
      </div>
    </section>
  );
}
