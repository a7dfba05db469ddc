import './call.css';

import { useQuery } from '@tanstack/react-query';
import { useParams, useSearch } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { threadQuery } from '../../../api/desk/threads';
import { useNames, useResultNames } from '../../../api/names';
import { Problem } from '../../../api/problem';
import { contactQuery, type Contact } from '../../../api/queries';
import { Missing } from '../../../app/routes/Missing';
import { useMay } from '../../../app/session';
import { useTitle } from '../../../app/title';
import { Seconds } from '../../../charts/Seconds';
import { duration } from '../../../format/duration';
import { phone } from '../../../format/names';
import { useFormats, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { LegQuality } from '../../../report/audio/LegQuality';
import { useCaller } from '../../../report/contacts/caller';
import { CHANNELS, ORIGINS, resultText, translated } from '../../../report/contacts/contactWords';
import { outcomeId } from '../../../report/contacts/outcome';
import { Recordings } from '../../../report/recordings/Recordings';
import { counted, merged, phases } from '../../../report/contacts/seconds';
import { Story } from '../../../report/contacts/Story';
import { ThreadMessages, Transcript } from '../../../report/threads/Transcript';
import { ContactSummary } from '../../drafts/ContactSummary';
import { ScoreContact } from '../../quality/ScoreContact';
import { CallCost, useCharges } from './CallCost';
import { InterpreterCalls } from './InterpreterCalls';
import { Segments } from './Segments';

/** One contact: a sentence, its seconds, its segments and notes, its story and its cost. */
export function Call(): ReactNode {
  const t = useText();
  const { company, contact: id } = useParams({ from: '/$company/calls/$contact' });
  const { message, recording = 1, at } = useSearch({ from: '/$company/calls/$contact' });
  const line = Number(at) >= 0 ? { recording: Number(recording), atMs: Number(at) } : undefined;
  const read = useQuery(contactQuery(company, id));
  const { contact, facts = [], legs = [] } = read.data ?? {};
  const billed = useMay('invoices');
  const charges = useCharges(company, billed ? contact : undefined, facts);
  const [evaluates, listens] = [useMay('evaluate'), useMay('listen')];
  useTitle(t('call.title'));
  if (read.error instanceof Problem && read.error.status === 404) return <Missing />;
  const items = charges.months?.flatMap((it) => it.items) ?? [];
  const spans = merged(items.filter((it) => it.billedMs !== '0' || it.breakdown).flatMap((it) => counted(it, facts)));
  return (
    <main id="main" className="page call">
      <h1>{contact ? <Summary company={company} of={contact} /> : t('call.title')}</h1>
      {contact && <Particulars company={company} of={contact} />}
      <Late of={read} />
      <Seconds phases={phases(facts, read.dataUpdatedAt, contact?.interpreterCalls)} counted={spans} addedMs={0} />
      {evaluates && contact && contact.endedAtMs !== '0' && contact.agentSegments.length > 0 && (
        <ScoreContact company={company} contact={id} />
      )}
      {listens && contact && contact.agentSegments.length > 0 && (
        <ContactSummary key={id} company={company} contact={id} />
      )}
      <Recordings company={company} contact={id} facts={facts} found={line} />
      {contact && (
        <>
          {contact.channel !== 'voice' && <Transcript company={company} contact={id} found={message} />}
          <Notes company={company} of={contact} />
          <Answers of={contact} />
          <Segments company={company} of={contact} />
          <InterpreterCalls of={contact} />
          <LegQuality company={company} legs={legs} />
          <div className="columns-2">
            <section>
              <h2>{t('call.story')}</h2>
              <Story company={company} contact={contact} facts={facts} counted={spans} />
            </section>
            {billed && <CallCost company={company} of={charges} ended={contact.endedAtMs !== '0'} />}
          </div>
        </>
      )}
    </main>
  );
}

/** A thread by itself, for one that has had no contact, such as an unanswered notice. */
export function ThreadPage(): ReactNode {
  const t = useText();
  const { company, thread: id } = useParams({ from: '/$company/threads/$thread' });
  const { message } = useSearch({ from: '/$company/threads/$thread' });
  const read = useQuery(threadQuery(company, id));
  const { thread, messages = [] } = read.data ?? {};
  useTitle(t('thread.messages'));
  if (read.error instanceof Problem && read.error.status === 404) return <Missing />;
  return (
    <main id="main" className="page call">
      <h1 className="token">{thread?.subject || t('thread.messages')}</h1>
      <Late of={read} />
      {thread && <ThreadMessages thread={thread} messages={messages} found={message} />}
    </main>
  );
}

function Summary({ company, of }: { company: string; of: Contact }): ReactNode {
  const t = useText();
  const { list } = useFormats();
  const name = useNames(company);
  const waited = duration(Number(of.waitedMs));
  const handlers = of.agentSegments.filter((it) => it.role !== 'consulted' && it.role !== 'conference');
  if (handlers.length === 0) return t(outcomeId(of), { waited });
  if (of.endedAtMs === '0') return t('call.talks', { agent: name(of.agentId) });
  const agent = list([...new Set(handlers.map((it) => name(it.agentId)))]);
  const talked = duration(Number(of.talkedMs));
  if (of.origin === 'case') return t('call.caseWork', { agent, talked });
  return of.origin === 'inbound' ? t('call.served', { agent, talked, waited }) : t('call.called', { agent, talked });
}

function Particulars({ company, of }: { company: string; of: Contact }): ReactNode {
  const t = useText();
  const { weekday, clock } = useFormats();
  const caller = useCaller(phone);
  const [name, result] = [useNames(company), useResultNames(company)];
  const facts: [string, string][] = [
    [t('column.arrived'), `${weekday(of.arrivedAtMs)}, ${clock(of.arrivedAtMs)}`],
    [t('column.channel'), translated(t, CHANNELS, of.channel)],
    [t('column.origin'), translated(t, ORIGINS, of.origin)],
    [t('column.caller'), of.channel === 'voice' ? caller(of) : phone(of.caller)],
    [t('column.dialled'), phone(of.dialled)],
    [t('column.subject'), of.about?.subject ?? ''],
    [t('column.queue'), name(of.queueId)],
    [t('column.result'), resultText(t, of, result(of.wrapUpCode))],
  ];
  return (
    <dl className="particulars">
      {facts
        .filter(([, value]) => value)
        .map(([word, value]) => (
          <div key={word}>
            <dt>{word}</dt>
            <dd className="token">{value}</dd>
          </div>
        ))}
    </dl>
  );
}

function Notes({ company, of: { notes } }: { company: string; of: Contact }): ReactNode {
  const t = useText();
  const { dayTime } = useFormats();
  const name = useNames(company);
  if (notes.length === 0) return null;
  return (
    <section>
      <h2>{t('column.notes')}</h2>
      <ul className="notes">
        {notes.map((it) => (
          <li key={`${it.notedAtMs} ${it.agentId}`}>
            <p className="said">{it.text}</p>
            <span className="small quiet">
              {name(it.agentId)}, {dayTime(it.notedAtMs)}
            </span>
          </li>
        ))}
      </ul>
    </section>
  );
}

function Answers({ of }: { of: Contact }): ReactNode {
  const t = useText();
  const name = useNames(of.companyId);
  const scripts = of.scriptAnswers.filter((it) => it.answers.length > 0);
  if (scripts.length === 0) return null;
  return (
    <section>
      <h2>{t('script.answers')}</h2>
      {scripts.map((script) => (
        <dl key={script.scriptId} className="particulars">
          <div>
            <dt>{name(script.scriptId)}</dt>
            <dd>{t(script.completed ? 'script.completed' : 'script.partial')}</dd>
          </div>
          {script.answers.map((it) => (
            <div key={it.field}>
              <dt>{it.field}</dt>
              <dd className="token">{it.value}</dd>
            </div>
          ))}
        </dl>
      ))}
    </section>
  );
}
