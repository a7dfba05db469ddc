/** A company's webhooks and their deliveries. */

import { queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import { unlessAbsent } from '../problem';
import type { components } from '../schema';

export type WebhookStatus = components['schemas']['trunkline.channels.v1.WebhookStatus'];
export type Delivery = components['schemas']['trunkline.channels.v1.WebhookDelivery'];

export interface WebhookPath {
  company_id: string;
  webhook_id: string;
}

const REFRESH_MS = 3000;

export const webhooksQuery = (company: string) =>
  queryOptions({
    queryKey: ['webhooks', company],
    queryFn: ({ signal }) =>
      body(api.GET('/v1/companies/{company_id}/webhooks', { params: { path: { company_id: company } }, signal })),
    refetchInterval: unlessAbsent(REFRESH_MS),
  });

export const deliveriesQuery = (path: WebhookPath, state: string) =>
  queryOptions({
    queryKey: ['webhooks', path.company_id, path.webhook_id, state],
    queryFn: ({ signal }) => {
      const params = { path, query: { state } };
      return body(api.GET('/v1/companies/{company_id}/webhooks/{webhook_id}/deliveries', { params, signal }));
    },
    refetchInterval: unlessAbsent(REFRESH_MS),
  });

export const testWebhook = (path: WebhookPath) =>
  body(api.POST('/v1/companies/{company_id}/webhooks/{webhook_id}:test', { params: { path }, body: {} }));

export const enableWebhook = (path: WebhookPath) =>
  body(api.POST('/v1/companies/{company_id}/webhooks/{webhook_id}:enable', { params: { path }, body: {} }));

export const retryDelivery = (path: WebhookPath, event: string) =>
  body(
    api.POST('/v1/companies/{company_id}/webhooks/{webhook_id}/deliveries/{event_id}:retry', {
      params: { path: { ...path, event_id: event } },
      body: {},
    }),
  );
