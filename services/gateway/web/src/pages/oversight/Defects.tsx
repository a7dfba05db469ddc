import { useQueryClient } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { raiseDefect, reviewDefect, trialQuery, updateDefect, type Defect, type Trial } from '../../api/oversight';
import { useMay } from '../../app/session';
import { useFormats, useText } from '../../i18n/text';
import { Action } from '../../parts/Action';
import { DayField } from '../../parts/DateField';
import { Refusal } from '../../parts/Why';

const SEVERITIES = ['DEFECT_SEVERITY_MAJOR', 'DEFECT_SEVERITY_BLOCKING', 'DEFECT_SEVERITY_MINOR'] as const;

const field = (fields: FormData, name: string): string => String(fields.get(name) ?? '').trim();

export function Comment({ label }: { label?: string }): ReactNode {
  const t = useText();
  return (
    <label>
      {label ?? t('trial.comment')}
      <textarea name="comment" maxLength={2000} rows={3} />
    </label>
  );
}

function useRefresh(company: string): () => Promise<void> {
  const queries = useQueryClient();
  return () => queries.invalidateQueries(trialQuery(company));
}

/** The operator marks a defect fixed; only the client closes it. */
export function Defects({ company, of }: { company: string; of: Trial }): ReactNode {
  const t = useText();
  const refresh = useRefresh(company);
  const raises = useMay('raise') && !of.ended;
  const raise = (author: string, fields: FormData) => {
    // The address of a call's page ends with its id.
    const contacts = new Set(field(fields, 'calls').match(/ctc_[\w-]+/g));
    const examples = [...contacts].map((contactId) => ({ contactId, comment: field(fields, 'comment') }));
    if (examples.length === 0 && field(fields, 'comment')) return Promise.reject(new Refusal(t('defects.needsCall')));
    const severity = field(fields, 'severity') as Defect['severity'];
    return raiseDefect(company, {
      title: field(fields, 'title'),
      severity,
      dueDate: field(fields, 'dueDate'),
      examples,
      author,
    }).then(refresh);
  };
  return (
    <section>
      <div className="heading">
        <h2>{t('defects.title')}</h2>
        {raises && (
          <Action
            title={t('defects.raise')}
            effect={t('defects.raiseEffect')}
            reasoned={false}
            act={(why, fields) => raise(why.author, fields)}
          >
            <label>
              {t('defects.what')}
              <input name="title" required maxLength={200} autoComplete="off" />
            </label>
            <label>
              {t('defects.severityLabel')}
              <select name="severity">
                {SEVERITIES.map((severity) => (
                  <option key={severity} value={severity}>
                    {t('defects.severity', { severity })}
                  </option>
                ))}
              </select>
            </label>
            <DayField name="dueDate" label={t('defects.dueLabel')} />
            <label>
              {t('defects.calls')}
              <input name="calls" autoComplete="off" pattern=".*ctc_.*" />
            </label>
            <Comment label={t('defects.happened')} />
          </Action>
        )}
      </div>
      {of.defects.length === 0 && <p className="quiet">{t('defects.none')}</p>}
      {of.defects.map((it) => (
        <DefectArticle key={it.defectId} company={company} of={it} />
      ))}
    </section>
  );
}

function DefectArticle({ company, of }: { company: string; of: Defect }): ReactNode {
  const t = useText();
  const { calendarDay, dayTime } = useFormats();
  const closed = of.status === 'DEFECT_STATUS_CLOSED';
  const about = [
    t('defects.severity', { severity: of.severity }),
    of.owner,
    of.dueDate && t('defects.due', { day: calendarDay(of.dueDate) }),
  ];
  return (
    <article>
      <h3 className="token">{of.title}</h3>
      <p>
        <span className={`outcome ${closed ? 'kept' : of.overdue ? 'lost' : 'live'}`}>
          {of.overdue ? t('defects.overdue') : t('defects.status', { status: of.status })}
        </span>{' '}
        <span className="quiet">· {about.filter(Boolean).join(' · ')}</span>
      </p>
      {of.examples.map(({ contactId, comment }, at) => (
        <p key={contactId} className="said">
          <Link to="/$company/calls/$contact" params={{ company, contact: contactId }}>
            {t('defects.example', { number: at + 1 })}
          </Link>{' '}
          {comment}
        </p>
      ))}
      <ul className="small quiet">
        {of.entries.map((it) => (
          <li key={`${it.changedAtMs} ${it.status}`} className="token">
            {dayTime(it.changedAtMs)} · {it.authorName || it.author} · {t('defects.status', { status: it.status })}
            {it.comment && `: ${it.comment}`}
          </li>
        ))}
      </ul>
      <DefectActions company={company} of={of} />
    </article>
  );
}

function DefectActions({ company, of }: { company: string; of: Defect }): ReactNode {
  const t = useText();
  const refresh = useRefresh(company);
  const [fixes, judges] = [useMay('fix'), useMay('judge')];
  const update = (fixed: boolean, author: string, fields: FormData) => {
    const [owner = '', dueDate = '', comment = ''] = ['owner', 'dueDate', 'comment'].map((it) => field(fields, it));
    return updateDefect(company, of.defectId, { fixed, owner, dueDate, comment, author }).then(refresh);
  };
  const review = (title: string, status: Defect['status']) =>
    judges &&
    of.status !== status && (
      <Action
        title={title}
        about={of.title}
        signed={false}
        act={(_, fields) =>
          reviewDefect(company, of.defectId, { status, comment: field(fields, 'comment') }).then(refresh)
        }
      >
        <Comment />
      </Action>
    );
  return (
    <div className="acts">
      {fixes && of.status === 'DEFECT_STATUS_OPEN' && (
        <>
          <Action
            title={t('defects.fix')}
            about={of.title}
            effect={t('defects.fixEffect')}
            reasoned={false}
            act={(why, fields) => update(true, why.author, fields)}
          >
            <Comment />
          </Action>
          <Action
            title={t('defects.assign')}
            about={of.title}
            reasoned={false}
            act={(why, fields) => update(false, why.author, fields)}
          >
            <label>
              {t('defects.owner')}
              <input name="owner" maxLength={200} defaultValue={of.owner} autoComplete="off" />
            </label>
            <DayField name="dueDate" label={t('defects.dueLabel')} defaultValue={of.dueDate || undefined} />
          </Action>
        </>
      )}
      {review(t('defects.close'), 'DEFECT_STATUS_CLOSED')}
      {review(t('defects.reopen'), 'DEFECT_STATUS_OPEN')}
    </div>
  );
}
