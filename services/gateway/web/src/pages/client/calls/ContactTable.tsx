import { useQueries } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { useMemo, type ReactNode } from 'react';

import { useNames, useResultNames } from '../../../api/names';
import type { Contact } from '../../../api/queries';
import { costsQuery, subjectsQuery } from '../../../api/reports/contactList';
import type { components } from '../../../api/schema';
import { NavigationIcon, type IconName } from '../../../app/navigation/NavigationIcon';
import { useMay } from '../../../app/session';
import { useClients } from '../../../app/useEachClient';
import { duration } from '../../../format/duration';
import { maskedPhone } from '../../../format/names';
import type { MessageId } from '../../../i18n/languages';
import { Text, useFormats, useText } from '../../../i18n/text';
import { DataTable, type Column } from '../../../parts/DataTable';
import { Why } from '../../../parts/Why';
import { useCaller } from '../../../report/contacts/caller';
import { chain, queuesOf, span, waitOf } from '../../../report/contacts/contactColumns';
import { CHANNELS, ORIGINS, resultText, translated } from '../../../report/contacts/contactWords';
import { outcomeId, resolvedByBot } from '../../../report/contacts/outcome';

type Subject = components['schemas']['trunkline.channels.v1.ContactSubject'];

const ICONS: Record<string, IconName> = { chat: 'bubble', email: 'envelope', task: 'tick' };

/** One request for each client of each page. */
function batches(pages: { contacts: Contact[] }[], wanted: (of: Contact) => boolean): [string, string[]][] {
  return pages.flatMap(({ contacts }) => {
    const ids = new Map<string, string[]>();
    for (const it of contacts.filter(wanted)) ids.set(it.companyId, [...(ids.get(it.companyId) ?? []), it.contactId]);
    return [...ids];
  });
}

const byContact = <T extends { contactId: string }>(all: T[]) => new Map(all.map((it) => [it.contactId, it]));

/** The rows show at once. Customers and costs follow, each with its permission. */
export function ContactTable({ pages, onEnd }: { pages: { contacts: Contact[] }[]; onEnd: () => void }): ReactNode {
  const t = useText();
  const { clock, weekday, price, money } = useFormats();
  const [clients, mayThreads, mayInvoices] = [useClients(), useMay('threads'), useMay('invoices')];
  const rows = useMemo(() => pages.flatMap((it) => it.contacts), [pages]);
  const subjectReads = useQueries({ queries: batches(pages, () => mayThreads).map((it) => subjectsQuery(...it)) });
  const costReads = useQueries({
    queries: batches(pages, (it) => mayInvoices && it.endedAtMs !== '0').map((it) => costsQuery(...it)),
  });
  const subjects = byContact(subjectReads.flatMap((it) => it.data?.subjects ?? []));
  const costs = byContact(costReads.flatMap((it) => it.data?.costs ?? []));
  const clientNames = new Map(clients.length > 1 ? clients.map((it) => [it.companyId, it.companyName]) : []);
  const columns: Column<Contact>[] = [
    {
      id: 'arrived',
      title: t('column.arrived'),
      cell: (it) => (
        <Link to="/$company/calls/$contact" params={{ company: it.companyId, contact: it.contactId }} data-row="">
          <Lines first={clock(it.arrivedAtMs)} second={weekday(it.arrivedAtMs)} />
        </Link>
      ),
    },
    {
      id: 'customer',
      title: t('contacts.customer'),
      cell: (it) => <Customer of={it} known={subjects.get(it.contactId)} />,
    },
    {
      id: 'queue',
      title: t(clients.length > 1 ? 'contacts.client' : 'column.queue'),
      cell: (it) => <Queue of={it} client={clientNames.get(it.companyId)} />,
      wide: clients.length < 2,
    },
    { id: 'agent', title: t('contacts.agent'), cell: (it) => <Agent of={it} />, wide: clients.length > 1 },
    {
      id: 'length',
      title: t('contacts.length'),
      cell: (it) => <Lines first={span(it.talkedMs)} second={waitOf(it)} />,
      figure: true,
      wide: mayInvoices,
    },
  ];
  const costOf = ({ contactId }: Contact) => {
    const cost = costs.get(contactId);
    if (!cost) return '–';
    return <span title={price(cost.amountMicros, cost.currency)}>{money(cost.amountMicros, cost.currency)}</span>;
  };
  if (mayInvoices) columns.push({ id: 'cost', title: t('column.cost'), cell: costOf, figure: true });
  return (
    <>
      <Lacking id="contacts.noSubjects" reads={subjectReads} />
      <Lacking id="contacts.noCosts" reads={costReads} />
      <DataTable
        label={t('nav.contacts')}
        columns={columns}
        rows={rows}
        id={(it) => it.contactId}
        onEnd={onEnd}
        rowPx={45}
      />
      {mayInvoices && rows.length > 0 && <p className="small quiet">{t('contacts.costNote')}</p>}
    </>
  );
}

function Lacking(props: { id: MessageId; reads: { error: unknown; data?: { incomplete: boolean } }[] }): ReactNode {
  const t = useText();
  const read = props.reads.find((it) => it.error || it.data?.incomplete);
  if (!read) return null;
  return (
    <p className="late" role="status">
      <Text id={props.id} values={{ why: read.error ? <Why of={read.error} /> : t('late.silent') }} />
    </p>
  );
}

function Lines({ first, second, tone = 'quiet' }: { first: string; second: string; tone?: string }): ReactNode {
  return (
    <span className="contact-lines">
      <span title={first}>{first}</span>{' '}
      <span title={second} className={tone}>
        {second}
      </span>
    </span>
  );
}

function Customer({ of, known }: { of: Contact; known: Subject | undefined }): ReactNode {
  const t = useText();
  const caller = useCaller(maskedPhone);
  const address = known?.customerAddress.replace(/^\+\d+$/, (number) => maskedPhone(number));
  const subject = [
    known && known.caseNumber !== '0' && t('case.number', { number: known.caseNumber }),
    of.origin !== 'inbound' && translated(t, ORIGINS, of.origin),
    known?.subject || of.about?.subject,
    ...of.notes.map((it) => it.text),
  ];
  return (
    <span className="contact-customer">
      <NavigationIcon of={ICONS[of.channel] ?? (of.origin === 'inbound' ? 'handset' : 'outbound')} />
      <span className="unseen">{translated(t, CHANNELS, of.channel)} </span>
      <Lines first={known?.customerName || address || caller(of)} second={subject.filter(Boolean).join(' · ')} />
    </span>
  );
}

function Queue({ of, client }: { of: Contact; client: string | undefined }): ReactNode {
  const queues = queuesOf(of, useNames(of.companyId));
  return <Lines first={client ?? queues} second={client ? queues : ''} />;
}

function Agent({ of }: { of: Contact }): ReactNode {
  const t = useText();
  const [name, codeName] = [useNames(of.companyId), useResultNames(of.companyId)];
  const [result, completed] = [resultText(t, of, codeName(of.wrapUpCode)), of.cause === 'completed'];
  const outcome = completed && result ? '' : t(outcomeId(of), { waited: duration(Number(of.waitedMs)) });
  return (
    <Lines
      first={chain(of.agentSegments.map((it) => name(it.agentId)))}
      second={[outcome, result].filter(Boolean).join(' · ')}
      tone={completed || resolvedByBot(of) || of.endedAtMs === '0' ? 'quiet' : 'missed'}
    />
  );
}
