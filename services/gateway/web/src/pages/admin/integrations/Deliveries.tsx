import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { useMemo, type ReactNode } from 'react';

import {
  deliveriesQuery,
  enableWebhook,
  retryDelivery,
  testWebhook,
  webhooksQuery,
  type Delivery,
  type WebhookPath,
  type WebhookStatus,
} from '../../../api/admin/webhooks';
import { wordsOf } from '../../../format/ids';
import { ServerText, useFormats, useText } from '../../../i18n/text';
import { Choice } from '../../../parts/Choice';
import { DataTable, type Column } from '../../../parts/DataTable';
import { Late } from '../../../parts/Late';
import { Failed } from '../../../parts/Why';
import { Options } from '../fields/Fields';
import { useAddress } from '../lists/address';
import { eventName } from './WebhookFields';

const TONES: Record<string, string> = { active: 'kept', delivered: 'kept', pending: 'live' };
const DELIVERY_STATES = ['pending', 'delivered', 'failed'];

const idOf = (it: WebhookStatus) => it.webhook?.webhookId ?? '';
const nameOf = (it: WebhookStatus) => it.webhook?.name || wordsOf(idOf(it));

export function WebhookStates({ company }: { company: string }): ReactNode {
  const t = useText();
  const { moment, number } = useFormats();
  const read = useQuery(webhooksQuery(company));
  const all = read.data?.webhooks ?? [];
  const columns = useMemo((): Column<WebhookStatus>[] => {
    const path = (it: WebhookStatus) => ({ company_id: company, webhook_id: idOf(it) });
    return [
      { id: 'name', title: t('setup.key.name'), cell: (it) => <b>{nameOf(it)}</b> },
      { id: 'state', title: t('term.state'), cell: (it) => <State of={it.state} why={it.problem} /> },
      { id: 'pending', title: t('setup.webhook.pending'), cell: (it) => number(it.pendingCount), figure: true },
      {
        id: 'delivered',
        title: t('setup.webhook.delivered'),
        cell: (it) => (it.deliveredAtMs === '0' ? '–' : moment(it.deliveredAtMs)),
        wide: true,
      },
      {
        id: 'act',
        title: '',
        cell: (it) =>
          it.state === 'active' ? (
            <Command title={t('setup.webhook.test')} about={nameOf(it)} run={() => testWebhook(path(it))} />
          ) : (
            <Command title={t('setup.webhook.enable')} about={nameOf(it)} run={() => enableWebhook(path(it))} />
          ),
        figure: true,
      },
    ];
  }, [t, moment, number, company]);
  return (
    <>
      <Late of={read} />
      {all.length > 0 && <DataTable label={t('setup.key.webhooks')} columns={columns} rows={all} id={idOf} />}
    </>
  );
}

/** The deliveries of the webhook that the address names, or else of the company's first. */
export function DeliveryLog({ company }: { company: string }): ReactNode {
  const t = useText();
  const [{ id }, go] = useAddress();
  const all = useQuery(webhooksQuery(company)).data?.webhooks ?? [];
  const chosen = all.find((it) => idOf(it) === id) ?? all[0];
  if (!chosen) return null;
  return (
    <Log company={company} webhook={idOf(chosen)}>
      <label>
        {t('setup.webhook.one')}
        <select value={idOf(chosen)} onChange={({ target }) => go({ id: target.value })}>
          <Options of={all.map((it) => [idOf(it), nameOf(it)])} />
        </select>
      </label>
    </Log>
  );
}

function Log({ company, webhook, children }: { company: string; webhook: string; children: ReactNode }): ReactNode {
  const t = useText();
  const { number } = useFormats();
  const [{ view = '' }, go] = useAddress();
  const path = useMemo(() => ({ company_id: company, webhook_id: webhook }), [company, webhook]);
  const read = useQuery(deliveriesQuery(path, view));
  const columns = useLogColumns(path);
  const rows = read.data?.deliveries ?? [];
  const states = DELIVERY_STATES.map((state) => ({ id: state, name: t('setup.webhook.state', { state }) }));
  return (
    <section>
      <h2>{t('setup.webhook.log')}</h2>
      <div className="controls">
        {children}
        <Choice title={t('term.state')} of={states} value={view} pick={(state = '') => go({ view: state })} />
      </div>
      <Late of={read} />
      {rows.length > 0 && (
        <DataTable label={t('setup.webhook.log')} columns={columns} rows={rows} id={(it) => it.event?.id ?? ''} />
      )}
      {read.data && rows.length === 0 && <p className="quiet">{t('setup.webhook.noDeliveries')}</p>}
      {read.data && read.data.totalCount > rows.length && (
        <p className="small quiet">
          {t('setup.webhook.newest', { count: number(rows.length), all: number(read.data.totalCount) })}
        </p>
      )}
    </section>
  );
}

function useLogColumns(path: WebhookPath): Column<Delivery>[] {
  const t = useText();
  const { moment, number } = useFormats();
  return useMemo(
    () => [
      { id: 'time', title: t('setup.webhook.time'), cell: (it) => moment(Date.parse(it.event?.timestamp ?? '')) },
      { id: 'type', title: t('setup.webhook.event'), cell: (it) => eventName(t, it.event?.type) },
      // The receiver's log has these two.
      {
        id: 'id',
        title: t('setup.webhook.typeAndId'),
        cell: ({ event }) => (
          <code className="small quiet token">
            {event?.type} {event?.id}
          </code>
        ),
        wide: true,
      },
      {
        id: 'state',
        title: t('term.state'),
        cell: (it) => <State of={it.state} why={it.attempts.at(-1)?.failure ?? ''} />,
      },
      {
        id: 'attempts',
        title: t('column.attempts'),
        cell: (it) => number(it.attempts.length),
        figure: true,
        wide: true,
      },
      {
        id: 'due',
        title: t('setup.webhook.due'),
        cell: (it) => (it.dueAtMs === '0' ? '–' : moment(it.dueAtMs)),
        wide: true,
      },
      {
        id: 'act',
        title: '',
        cell: ({ event }) =>
          event && (
            <Command
              title={t('setup.webhook.retry')}
              about={`${eventName(t, event.type)}, ${moment(Date.parse(event.timestamp))}`}
              run={() => retryDelivery(path, event.id)}
            />
          ),
        figure: true,
      },
    ],
    [t, moment, number, path],
  );
}

function State({ of, why }: { of: string; why: string }): ReactNode {
  const t = useText();
  return (
    <>
      <span className={`outcome ${TONES[of] ?? 'lost'}`}>{t('setup.webhook.state', { state: of })}</span>{' '}
      <ServerText of={why} className="small quiet" />
    </>
  );
}

function Command({ title, about, run }: { title: string; about: string; run: () => Promise<unknown> }): ReactNode {
  const queries = useQueryClient();
  const { mutate, isPending, error } = useMutation({
    mutationFn: run,
    onSuccess: () => queries.invalidateQueries({ queryKey: ['webhooks'] }),
  });
  return (
    <>
      <button
        type="button"
        className="link"
        aria-label={`${title}: ${about}`}
        disabled={isPending}
        onClick={() => mutate()}
      >
        {title}
      </button>
      {error && <Failed of={{ error }} />}
    </>
  );
}
