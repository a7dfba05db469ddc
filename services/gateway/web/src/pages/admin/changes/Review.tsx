import { useMutation, useQueryClient } from '@tanstack/react-query';
import { useState, type FormEvent, type ReactNode } from 'react';

import { applyChangeSet, DIRECTORY, type Conflict } from '../../../api/admin/configuration';
import { usePersonNames } from '../../../api/admin/personNames';
import { useText } from '../../../i18n/text';
import { MinuteField } from '../../../parts/LazyDateField';
import { Late } from '../../../parts/Late';
import { Failed, Refusal } from '../../../parts/Why';
import { msOf, useSetup } from './context';
import { deltaOf, Differences, Findings, useDeltaTitles, type Delta } from './Differences';
import { idOf, set, wire, type Json, type Kind } from './edits';
import { useWords } from './words';

/** Callers or invoices depend on these, so a tick does not confirm their removal. */
const IN_USE = new Set<Kind>(['company', 'contract', 'number', 'queue']);

/** Opens the review from a page that has no room for it. */
export function ReviewButton(): ReactNode {
  const t = useText();
  const { edits, setReviewing } = useSetup();
  if (edits.size === 0) return null;
  return (
    <button type="button" className="main" onClick={() => setReviewing(true)}>
      {t('setup.review.open', { count: edits.size })}
    </button>
  );
}

/** The edits as the author made them, and what the server adds, such as the sign-in of a removed agent. */
function useDeltas(): Delta[] {
  const t = useText();
  const { label } = useWords();
  const { edits, item, check, name } = useSetup();
  const planned = new Map((check.current ? check.plan?.differences : [])?.map((it) => [idOf(it), it]));
  const deltas: Delta[] = [];
  for (const edit of edits.values()) {
    const { companyId = '', saved = {}, value = {} } = item(edit.kind, edit.key) ?? {};
    const taken = planned.get(idOf(edit))?.fieldsTakenOver.map(label).join(', ');
    const approver = planned.get(idOf(edit))?.approverCompanyId;
    const note = approver
      ? t('approvals.waitsFor', { client: name(approver) })
      : taken && t('setup.review.takenOver', { keys: taken });
    deltas.push({ kind: edit.kind, key: edit.key, change: edit.change, companyId, before: saved, after: value, note });
    planned.delete(idOf(edit));
  }
  return [...deltas, ...[...planned.values()].filter((it) => it.change !== 'CHANGE_KIND_ADDED').map(deltaOf)];
}

/** The pending changes, the server's checks, and the button that applies them. */
export function Review({ close }: { close?: (outcome?: string) => void }): ReactNode {
  const t = useText();
  const queries = useQueryClient();
  const { edits, change, check, revision, effectiveAt, setEffectiveAt } = useSetup();
  const deltas = useDeltas();
  const [discarding, setDiscarding] = useState(false);
  const { plan } = check;
  const removals = (plan?.differences ?? []).filter((it) => it.change === 'CHANGE_KIND_RETIRED').map(deltaOf);
  const applying = useMutation({
    mutationFn: async (comment: string) => {
      const request = {
        edits: wire(edits),
        comment,
        effectiveAtMs: msOf(effectiveAt),
        confirmedRemovals: removals.map(idOf),
      };
      const applied = await applyChangeSet(request);
      await queries.invalidateQueries({ queryKey: [DIRECTORY], predicate: (it) => it.queryKey[1] !== 'plan' });
      if (applied.plan?.problems.length || applied.plan?.conflicts.length)
        throw new Refusal(t('setup.review.outdated'));
      // Edits made while the request was under way stay pending.
      change((next) => edits.forEach((it, id) => next.get(id) === it && next.delete(id)));
      setEffectiveAt('');
      for (const queryKey of [['names'], ['session'], ['people']]) void queries.invalidateQueries({ queryKey });
      return applied.revision === '0' ? t('setup.review.same') : t('config.applied', { revision: applied.revision });
    },
  });
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    applying.mutate(String(new FormData(event.currentTarget).get('comment')), {
      onSuccess: (outcome) => close?.(outcome),
    });
  };
  const ready = check.current && plan !== undefined && plan.problems.length + plan.conflicts.length === 0;
  const title = t('setup.review.title', { count: edits.size });
  return (
    <aside className={`pane review ${close ? 'drawer' : ''}`} aria-label={t('setup.review.label')}>
      <div className="spread">
        <h2 tabIndex={-1}>{title}</h2>
        {close && (
          <button type="button" className="link small" data-key="Escape" onClick={() => close()}>
            {t('setup.close')}
          </button>
        )}
      </div>
      <p className="small quiet">
        {edits.size > 0 ? t('setup.review.against', { revision }) : t('setup.review.empty')}
      </p>
      <p role="status" className={applying.data && edits.size === 0 ? 'finding good' : ''}>
        {edits.size === 0 && applying.data}
      </p>
      <div className="grows">
        <Differences of={deltas} undo={(it) => change((next) => next.delete(idOf(it)))} />
      </div>
      {edits.size > 0 && (
        <form onSubmit={submit}>
          <div aria-live="polite">
            {plan?.conflicts.slice(0, 20).map((it) => (
              <Conflicting key={`${idOf(it)} ${it.field}`} of={it} />
            ))}
            <Findings of={plan?.problems ?? []} className="bad" />
            <Findings of={plan?.notices ?? []} className="odd" />
            {ready && <p className="finding good">{t('setup.review.checked')}</p>}
          </div>
          <Late of={check.read} />
          {removals.length > 0 && <Confirmation key={removals.map(idOf).join()} of={removals} />}
          <div className="pair">
            <MinuteField label={t('setup.review.at')} value={effectiveAt} onChange={setEffectiveAt} />
            <label>
              <span className="small quiet">{t('action.reason')}</span>
              <input name="comment" maxLength={200} autoComplete="off" />
            </label>
          </div>
          <Failed of={applying} />
          <div className="spread">
            <button type="submit" className="main" disabled={!ready || applying.isPending}>
              {t('setup.review.apply', { count: edits.size })}
            </button>
            <button
              type="button"
              onBlur={() => setDiscarding(false)}
              onClick={() => {
                if (discarding) change((next) => next.clear());
                setDiscarding(!discarding);
              }}
            >
              {t(discarding ? 'setup.review.discardAll' : 'setup.review.discard')}
            </button>
          </div>
        </form>
      )}
    </aside>
  );
}

/** Removals need a confirmation of their own. */
function Confirmation({ of }: { of: Delta[] }): ReactNode {
  const t = useText();
  const [setup, titleOfDelta] = [useSetup(), useDeltaTitles()];
  const used = of.find((it) => it.kind === 'company') ?? of.find((it) => IN_USE.has(it.kind));
  if (!used) {
    return (
      <label className="tick">
        <input type="checkbox" required />
        {t('config.confirmRemovals', { count: of.length })}
      </label>
    );
  }
  // What a contract prices would be too much to type.
  const name = used.kind === 'contract' ? setup.name(used.companyId) : titleOfDelta(used);
  return (
    <label>
      <span className="small missed">{t('setup.review.typeName', { count: of.length, name })}</span>
      <input required autoComplete="off" pattern={name.replaceAll(/[\\^$.*+?()[\]{}|/]/g, '\\$&')} />
    </label>
  );
}

/** A field that another revision has changed meanwhile. The author keeps the edit, or takes the other value. */
function Conflicting({ of }: { of: Conflict }): ReactNode {
  const t = useText();
  const words = useWords();
  const { change, saved, item, title } = useSetup();
  const [id, current] = [idOf(of), JSON.parse(of.currentJson) as Json];
  const subject = { kind: of.kind as Kind, key: of.key };
  const name = title(item(subject.kind, of.key) ?? { ...subject, companyId: '', value: {} });
  const person = usePersonNames();
  const values = { author: person(of.author), revision: of.revision, name };
  const keep = () =>
    change((next) => {
      const edit = next.get(id);
      if (edit) next.set(id, { ...edit, previous: { ...edit.previous, [of.field]: current } });
    });
  const take = () =>
    change((next) => (of.field ? set(next, saved.get(id), subject, { [of.field]: current }) : next.delete(id)));
  return (
    <div className="finding bad">
      {of.field
        ? t('setup.review.conflict', { ...values, field: words.label(of.field), value: words.value(of.field, current) })
        : t('setup.review.gone', values)}
      <div className="acts">
        {of.field && (
          <button type="button" className="small" onClick={keep}>
            {t('setup.review.mine')}
          </button>
        )}
        <button type="button" className="small" onClick={take}>
          {t('setup.review.theirs')}
        </button>
      </div>
    </div>
  );
}
