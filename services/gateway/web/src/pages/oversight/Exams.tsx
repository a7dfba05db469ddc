import './oversight.css';

import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { useEffect, useRef, type FormEvent, type ReactNode } from 'react';

import { useNames } from '../../api/names';
import { beginExam, examsQuery, submitExam, type Attempt, type Exam } from '../../api/oversight';
import { useNow } from '../../app/now';
import { Missing } from '../../app/routes/Missing';
import { useSession } from '../../app/session';
import { useTitle } from '../../app/title';
import { duration } from '../../format/duration';
import { useFormats, useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { Failed } from '../../parts/Why';

/** The exams that certify an agent for clients. The server marks them: this page never learns the right answers. */
export function Exams(): ReactNode {
  const { agentId } = useSession();
  return agentId ? <ExamList agentId={agentId} /> : <Missing />;
}

function ExamList({ agentId }: { agentId: string }): ReactNode {
  const t = useText();
  useTitle(t('nav.exams'));
  const read = useQuery(examsQuery(agentId));
  return (
    <main id="main" className="page oversight">
      <h1>{t('nav.exams')}</h1>
      <Late of={read} />
      {read.data?.length === 0 && <p className="lead quiet">{t('exams.none')}</p>}
      {read.data?.map((it) => (
        <ExamArticle key={it.examId} agentId={agentId} of={it} />
      ))}
    </main>
  );
}

function ExamArticle({ agentId, of }: { agentId: string; of: Exam }): ReactNode {
  const t = useText();
  const name = useNames();
  const { date, dayTime, shortPercent } = useFormats();
  const queries = useQueryClient();
  const attempt = useMutation({ mutationFn: () => beginExam(agentId, of.examId) });
  const refresh = async () => {
    await queries.invalidateQueries(examsQuery(agentId));
    attempt.reset();
  };
  const [certified, result] = [of.certifiedUntilMs !== '0', of.lastResult];
  const rules = {
    count: of.questionCount,
    mark: shortPercent(of.passBasisPoints / 10_000),
    minutes: Math.round(Number(of.timeLimitMs) / 60_000),
  };
  return (
    <article>
      <h2>{of.title}</h2>
      <p className="quiet">
        {name(of.companyId)} · {of.questionCount > 0 ? t('exams.rules', rules) : t('exams.byTrainer')}
      </p>
      {attempt.data ? (
        <Questions
          of={attempt.data}
          submit={(chosen) => submitExam(agentId, of.examId, attempt.data.attemptNumber, chosen).then(refresh)}
        />
      ) : (
        <>
          <p className={`outcome ${certified ? 'kept' : of.required ? 'lost' : 'live'}`}>
            {certified
              ? t('exams.certified', { day: date(of.certifiedUntilMs) })
              : t(of.required ? 'exams.required' : 'exams.voluntary')}
          </p>
          <p role="status">
            {result &&
              t(result.questionCount === 0 ? 'exams.timedOut' : result.passed ? 'exams.passed' : 'exams.failed', {
                right: result.rightCount,
                count: result.questionCount,
              })}{' '}
            {of.nextAttemptAtMs !== '0' && t('exams.next', { at: dayTime(of.nextAttemptAtMs) })}
          </p>
          {of.questionCount > 0 && of.nextAttemptAtMs === '0' && (
            <button
              type="button"
              className={certified ? '' : 'main'}
              disabled={attempt.isPending}
              onClick={() => attempt.mutate()}
            >
              {t(of.deadlineAtMs === '0' ? 'exams.begin' : 'exams.resume')}
            </button>
          )}
          <Failed of={attempt} />
        </>
      )}
    </article>
  );
}

function Questions({ of, submit }: { of: Attempt; submit: (chosen: number[][]) => Promise<void> }): ReactNode {
  const t = useText();
  const form = useRef<HTMLFormElement>(null);
  const sending = useMutation({ mutationFn: submit });
  const leftMs = Math.max(0, Number(of.deadlineAtMs) - useNow(1000));
  const over = leftMs === 0;
  useEffect(() => {
    if (over) form.current?.requestSubmit();
  }, [over]);
  const send = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    const fields = new FormData(event.currentTarget);
    sending.mutate(of.questions.map((_, at) => fields.getAll(`question-${at}`).map(Number)));
  };
  return (
    <form ref={form} onSubmit={send}>
      <p role="timer">{t('exams.left', { time: duration(leftMs) })}</p>
      {[...of.questions.entries()].map(([at, { text, options, multiple }]) => (
        <fieldset key={at}>
          <legend>
            {at + 1}. {text} {multiple && <span className="quiet">{t('exams.several')}</span>}
          </legend>
          {options.map((option, index) => (
            <label key={option}>
              <input type={multiple ? 'checkbox' : 'radio'} name={`question-${at}`} value={index} />
              {option}
            </label>
          ))}
        </fieldset>
      ))}
      <button type="submit" className="main" disabled={sending.isPending}>
        {t('exams.submit')}
      </button>
      <Failed of={sending} />
    </form>
  );
}
