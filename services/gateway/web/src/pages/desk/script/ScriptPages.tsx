import './script.css';

import { useMutation } from '@tanstack/react-query';
import { useEffect, useRef, useState, type FormEvent, type ReactNode } from 'react';

import { api, body } from '../../../api/client';
import type { AtDesk } from '../../../api/desk/desk';
import { endsInLongNumber, NUMBER_PAUSE_MS } from '../../../api/desk/longNumber';
import { passing } from '../../../api/problem';
import type { components } from '../../../api/schema';
import { useText } from '../../../i18n/text';
import { Failed } from '../../../parts/Why';
import { scriptSavers } from '../call/line';
import { fill, type Values } from './placeholders';
import { ScriptField, useAnswerText } from './ScriptField';
import { ScriptText } from './ScriptText';

/** Answers are saved this long after the last key, and when a field is left. */
const DRAFT_MS = 1500;
const RETRY_COUNT = 3;

interface Props {
  agentId: string;
  contactId: string;
  script: AtDesk['scripts'][number];
  saved: components['schemas']['trunkline.reporting.v1.ScriptAnswers'] | undefined;
  values: Values;
  disabled: boolean;
}

interface Progress {
  /** Empty once the script is completed. */
  page: string;
  visited: string[];
  answers: Map<string, string>;
}

const byField = (answers: { field: string; value: string }[]) => answers.map((it) => [it.field, it.value] as const);

/** A script with branches and forms, a page at a time. The server checks the answers and names the next page. */
export function ScriptPages({ agentId, contactId, script, saved, values, disabled }: Props): ReactNode {
  const t = useText();
  const answerText = useAnswerText();
  // Until this agent answers, the script follows what a colleague saves.
  const [own, setOwn] = useState<Progress>();
  const progress = own ?? {
    page: saved?.page ?? script.pages[0]?.page ?? '',
    visited: script.visitedPages,
    answers: new Map(byField(saved?.answers ?? [])),
  };
  const page = script.pages.find((it) => it.page === progress.page);
  const fields = script.pages.flatMap((it) => it.fields);
  const known = new Map([
    ...values,
    ...fields.map((it) => [it.field, answerText(it, progress.answers.get(it.field) ?? '')] as const),
  ]);
  const initial = (page?.fields ?? []).map((it) => [it.field, fill(it.initial, known, '')] as const);
  const shown = { ...progress, answers: new Map([...initial, ...progress.answers]) };

  const [problems, setProblems] = useState<ReadonlyMap<string, string>>(new Map());
  // One at a time, so that a draft cannot overtake the answers after it.
  const scope = { id: `script ${contactId} ${script.scriptId}` };
  const save = useMutation({
    scope,
    retry: (count, error) => count < RETRY_COUNT && passing(error),
    mutationFn: ({ of, draft }: { of: Progress; draft: boolean }) => {
      const answers = [...of.answers].map(([field, value]) => ({ field, value }));
      return body(
        api.POST('/v1/agents/{agent_id}/contacts/{contact_id}:saveScriptAnswers', {
          params: { path: { agent_id: agentId, contact_id: contactId } },
          body: { scriptId: script.scriptId, page: of.page, answers, draft },
        }),
      );
    },
    onSuccess: (answer, { of, draft }) => {
      if (draft) return;
      setProblems(new Map(answer.problems.map((it) => [it.field, it.code])));
      const answers = new Map([...of.answers, ...byField(answer.saved?.answers ?? [])]);
      const faulty = answer.problems[0]?.page ?? of.page;
      const before = of.visited.slice(0, of.visited.includes(faulty) ? of.visited.indexOf(faulty) : undefined);
      go({ answers, page: answer.saved?.page ?? faulty, visited: answer.saved ? answer.visitedPages : before });
    },
  });
  const leaving = save.isPending && !save.variables.draft;
  const unsaved = useRef<{ of: Progress; timer: number }>(undefined);
  const takeUnsaved = () => {
    const of = unsaved.current?.of;
    clearTimeout(unsaved.current?.timer);
    unsaved.current = undefined;
    return of;
  };
  const saveDraft = () => {
    const of = takeUnsaved();
    if (of) save.mutate({ of, draft: true });
  };
  const { mutateAsync: awaitEarlierSaves } = useMutation({ scope, mutationFn: async () => {} });
  useEffect(() => {
    const saver = () => {
      saveDraft();
      return awaitEarlierSaves();
    };
    scriptSavers.add(saver);
    return () => void scriptSavers.delete(saver);
  });
  const edit = (field: string, value: string) => {
    if (leaving) return;
    const of = { ...shown, answers: new Map(shown.answers).set(field, value) };
    takeUnsaved();
    unsaved.current = { of, timer: window.setTimeout(saveDraft, endsInLongNumber(value) ? NUMBER_PAUSE_MS : DRAFT_MS) };
    setOwn(of);
    setProblems(new Map([...problems].filter(([it]) => it !== field)));
  };

  const form = useRef<HTMLFormElement>(null);
  const [moveCount, setMoveCount] = useState(0);
  function go(to: Progress) {
    setOwn(to);
    setMoveCount((count) => count + 1);
  }
  useEffect(() => {
    if (moveCount === 0) return;
    const first = (selector: string) => form.current?.querySelector<HTMLElement>(selector);
    (
      first('.invalid :is(input, select, textarea)') ??
      first('input, select, textarea, button.main') ??
      first('button')
    )?.focus();
  }, [moveCount]);
  const back = () => {
    saveDraft();
    go({ ...shown, page: shown.visited.at(-1) ?? script.pages[0]?.page ?? '', visited: shown.visited.slice(0, -1) });
  };
  const submit = (event: FormEvent) => {
    event.preventDefault();
    takeUnsaved();
    if (leaving) return;
    // A page that is refused keeps its valid answers.
    const onSuccess = ({ problems: [first] }: { problems: { page: string }[] }) => {
      if (first?.page === shown.page) save.mutate({ of: shown, draft: true });
    };
    save.mutate({ of: shown, draft: false }, { onSuccess });
  };

  const given = script.pages.filter((it) => shown.visited.includes(it.page)).flatMap((it) => it.fields);
  return (
    <form ref={form} className="script-pages" aria-label={script.title} noValidate onSubmit={submit}>
      <fieldset disabled={disabled} key={progress.page}>
        <legend>{page ? fill(page.title, known) : t('script.completed')}</legend>
        {page && <ScriptText of={page.text} values={known} />}
        {page?.fields.map((it) => (
          <ScriptField
            key={it.field}
            of={it}
            label={fill(it.label, known) || it.field}
            value={shown.answers.get(it.field) ?? ''}
            problem={problems.get(it.field)}
            change={(value) => edit(it.field, value)}
            leave={saveDraft}
          />
        ))}
        {!page && (
          <dl className="pairs">
            {given
              .filter((it) => known.get(it.field))
              .map((it) => (
                <div key={it.field}>
                  <dt>{fill(it.label, known) || it.field}</dt>
                  <dd>{known.get(it.field)}</dd>
                </div>
              ))}
          </dl>
        )}
        <div className="acts">
          {page && (
            <button type="submit" className="main">
              {t('script.next')}
            </button>
          )}
          {(!page || shown.visited.length > 0) && (
            <button type="button" disabled={leaving} onClick={back}>
              {t(page ? 'script.back' : 'script.change')}
            </button>
          )}
          {save.data?.saved && <span className="small quiet">{t('script.saved')}</span>}
        </div>
      </fieldset>
      <Failed of={save} />
    </form>
  );
}
