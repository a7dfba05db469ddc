import './messages.css';

import { Fragment, type ReactNode } from 'react';

import type { MessageSource, Thread, ThreadMessage } from '../../api/desk/threads';
import { useFormats, useText } from '../../i18n/text';
import { Attachment } from './Attachment';
import { MailBody } from './MailBody';
import { reveal } from './reveal';

interface Props {
  thread: Thread;
  messages: ThreadMessage[];
  /** Without it, mails are text and files are only named. */
  source?: MessageSource;
  agentName: (agentId: string) => string;
  /** The number of the message to mark and scroll to. */
  found?: string;
  /** What the reader can do about a reply that failed or is unconfirmed. */
  remedy?: (of: ThreadMessage) => ReactNode;
}

const INCOMING = new Set<ThreadMessage['kind']>([
  'MESSAGE_KIND_CUSTOMER',
  'MESSAGE_KIND_AUTOMATIC',
  'MESSAGE_KIND_BULK',
]);

type Content = NonNullable<ThreadMessage['content']>;

const attributeOf = (content: Content | undefined, key: string): string =>
  content?.attributes.find((it) => it.key === key)?.value ?? '';

/** The last word of an enum's value in lower case, as the selectors of messages have it. */
export const wordOf = (value: string): string => value.replace(/^.*_/, '').toLowerCase();

/** The messages and notes of a thread, under their days. */
export function Messages({ messages, ...props }: Props): ReactNode {
  const t = useText();
  const { date } = useFormats();
  if (props.thread.state === 'THREAD_STATE_ERASED') return <p className="quiet">{t('thread.erased')}</p>;
  const lastIncoming = messages.findLast((it) => INCOMING.has(it.kind));
  return (
    <div className="messages" role="log" aria-label={t('thread.messages')}>
      {messages.map((it, index) => (
        <Fragment key={it.number}>
          {date(it.addedAtMs) !== date(messages[index - 1]?.addedAtMs ?? 0) && (
            <p className="small quiet message-day">{date(it.addedAtMs)}</p>
          )}
          <Message of={it} latest={it === lastIncoming} {...props} />
        </Fragment>
      ))}
    </div>
  );
}

function Message(props: Omit<Props, 'messages'> & { of: ThreadMessage; latest: boolean }): ReactNode {
  const { of, latest, thread, source, agentName, remedy } = props;
  const { number, content } = of;
  const t = useText();
  const { time } = useFormats();
  const [kind, status] = [wordOf(of.kind), wordOf(of.status)];
  const incoming = INCOMING.has(of.kind);
  const mail = thread.inboxKind === 'email' && kind !== 'note';
  const customer = content?.senderName || thread.customer?.name || content?.senderAddress || t('desk.customer');
  const name = incoming ? customer : agentName(of.agentId) || content?.senderName || t('thread.bot');
  const notice = attributeOf(content, 'notice') || (attributeOf(content, 'unreadable') && 'unreadable');
  const undelivered = status === 'failed' || status === 'unconfirmed';
  return (
    <article
      {...(number === props.found && { ref: reveal, 'aria-current': true })}
      className={`message ${kind === 'note' ? 'internal' : incoming ? '' : 'outgoing'} ${mail ? 'mail' : ''}`}
    >
      <p className="small quiet">
        {t('thread.author', { kind, name: `\u2068${name}\u2069`, time: time(of.addedAtMs) })}
        {attributeOf(content, 'edited') && ` · ${t('thread.edited')}`}
        {status !== 'unspecified' && !undelivered && ` · ${t('thread.status', { status })}`}
      </p>
      <div className="bubble">
        {!content && <p className="quiet">{t('thread.erased')}</p>}
        {content && mail && <MailHead of={content} customerAddress={thread.customer?.address ?? ''} />}
        {content && mail && source ? (
          <MailBody
            source={source}
            number={number}
            text={content.text}
            quotationStart={Number(attributeOf(content, 'quotation_start'))}
            hasHtml={content.html}
            eager={latest}
          />
        ) : (
          <p dir="auto">{content?.text}</p>
        )}
        {notice && <p className="small missed">{t('thread.notice', { notice })}</p>}
        {!source && <p className="small quiet">{content?.files.map((it) => it.fileName).join(', ')}</p>}
        {source &&
          content?.files.map((it, index) => (
            // oxlint-disable-next-line react/no-array-index-key -- a message's files never change
            <Attachment key={index} source={source} number={number} index={index} of={it} />
          ))}
        {content?.originalStored && source?.originals && (
          <div className="small">
            <Attachment
              {...{ source, number }}
              index="original"
              of={{ fileName: `${number}.eml` }}
              title={t('thread.original')}
            />
          </div>
        )}
      </div>
      {status === 'queued' && of.failureReason && (
        <div className="small missed">{t('thread.deferred', { code: of.failureReason })}</div>
      )}
      {of.failureReason === 'copy_refused' && <div className="small missed">{t('thread.copyRefused')}</div>}
      {undelivered && (
        <div className="small missed undelivered">
          {t('thread.undelivered', {
            status,
            reason: of.failureReason.replace(/^bounced.*/, 'bounced') || 'none',
            code: of.failureReason,
          })}{' '}
          {remedy?.(of)}
        </div>
      )}
    </article>
  );
}

function MailHead({ of, customerAddress }: { of: Content; customerAddress: string }): ReactNode {
  const t = useText();
  const attribute = (key: string) => attributeOf(of, key);
  const fields = [
    [t('thread.from'), attribute('from') || of.senderAddress],
    [t('thread.replyTo'), attribute('reply_to') || (attribute('from') && of.senderAddress)],
    [t('thread.to'), attribute('to')],
    [t('thread.cc'), attribute('cc') || of.cc.join(', ')],
  ].filter(([, value]) => value);
  return (
    <>
      {of.subject && <b dir="auto">{of.subject}</b>}
      <dl className="small quiet mail-head">
        {fields.map(([label, value]) => (
          <div key={label}>
            <dt>{label}</dt> <dd>{value}</dd>
          </div>
        ))}
      </dl>
      {of.senderAddress && of.senderAddress !== customerAddress && (
        <p className="small missed">{t('thread.newSender')}</p>
      )}
    </>
  );
}
