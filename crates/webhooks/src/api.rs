//! Answers `WebhookService`.

use std::cmp::Reverse;
use std::sync::Arc;

use tonic::{Request, Response, Status};
use trunkline_channels_api::v1 as api;
use trunkline_channels_api::v1::webhook_service_server::WebhookService;
use trunkline_model::vocabulary::{CompanyId, IdError, Millis, Timestamp, WebhookId};
use trunkline_proto::convert;
use trunkline_runtime::error_chain;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::paging::{self, PageSizes, Pager};
use trunkline_runtime_host::owner_client::not_owned;
use trunkline_webhooks_rules::{Delivery, DeliveryState, Event};

use crate::cell::CellHost;
use crate::checkpoints::{KEPT_FOR, of_another_log};
use crate::courier::{Credential, credential};
use crate::endpoint::{Command, Endpoint};
use crate::feed::Cursor;
use crate::{TaskError, Webhooks};

const FEED_DEFAULT_SPAN: Millis = Millis::from_secs(86_400);
const PAGE_SIZES: PageSizes = PageSizes::new(100, 1_000);

fn parse<T: std::str::FromStr<Err = IdError>>(text: &str) -> Result<T, Status> {
    text.parse().map_err(|error: IdError| {
        status_of(RejectionKind::InvalidArgument, "MALFORMED_ID", error.to_string())
    })
}

impl paging::Cursor for Cursor {
    fn to_token(&self) -> String {
        self.encode()
    }

    fn from_token(token: &str) -> Option<Self> {
        Self::parse(token)
    }
}

fn starting() -> Status {
    status_of(RejectionKind::Unavailable, "WEBHOOKS_STARTING", "webhooks are still reading their state")
}

fn bad_cursor() -> Status {
    let message = "`after` is no cursor of this cluster's logs: begin again with `from_ms`";
    status_of(RejectionKind::InvalidArgument, "MALFORMED_CURSOR", message)
}

impl Webhooks {
    /// The cell of a company, if this process owns it.
    fn host(&self, company_id: &CompanyId) -> Result<Arc<CellHost>, Status> {
        let (cells, now) = (self.cells.lock(), self.context.platform.clock.now());
        let known =
            cells.values().find_map(|it| Some(it.definitions.lock().as_ref()?.cell_of(company_id, now)));
        let cell = known.ok_or_else(not_owned)?;
        let cell =
            cell.ok_or_else(|| status_of(RejectionKind::NotFound, "UNKNOWN_COMPANY", "no such company"))?;
        cells.get(&cell).cloned().ok_or_else(not_owned)
    }

    fn endpoints(&self, company_id: &str) -> Result<Vec<Arc<Endpoint>>, Status> {
        let company_id: CompanyId = parse(company_id)?;
        let host = self.host(&company_id)?;
        let endpoints = host.endpoints.lock();
        Ok(endpoints.values().filter(|it| it.definition().company_id == company_id).cloned().collect())
    }

    fn endpoint(&self, company_id: &str, webhook_id: &str) -> Result<Arc<Endpoint>, Status> {
        let webhook_id: WebhookId = parse(webhook_id)?;
        let found = self
            .endpoints(company_id)?
            .into_iter()
            .find(|it| it.definition().webhook.webhook_id == webhook_id);
        found.ok_or_else(|| {
            status_of(RejectionKind::NotFound, "UNKNOWN_WEBHOOK", "the company has no such webhook")
        })
    }

    async fn command(&self, company_id: &str, webhook_id: &str, command: Command) -> Result<(), Status> {
        match self.endpoint(company_id, webhook_id)?.command(command).await {
            Some(true) => Ok(()),
            Some(false) => Err(status_of(
                RejectionKind::NotFound,
                "UNKNOWN_DELIVERY",
                "the delivery log has no such event",
            )),
            None => Err(starting()),
        }
    }

    async fn status(&self, endpoint: &Endpoint) -> api::WebhookStatus {
        let webhook = endpoint.definition().webhook;
        let (secret_count, blocked) = match credential(&self.context, &webhook).await {
            Ok(Credential::Signing(secrets)) => (secrets.count(), endpoint.blocked.lock().clone()),
            Ok(Credential::Bitrix24Code(_)) => (1, endpoint.blocked.lock().clone()),
            Err(reason) => (0, reason),
        };
        let outbox = endpoint.outbox.lock();
        let pending = || outbox.iter().flat_map(|it| it.pending());
        let failure = pending().filter_map(|it| it.attempts.last()).filter(|it| !it.failure.is_empty());
        let failure = failure.max_by_key(|it| it.at).map(|it| it.failure.clone());
        let (state, problem) = match failure {
            failure if outbox.as_ref().is_some_and(|it| it.disabled) => {
                ("disabled", failure.unwrap_or_default())
            }
            _ if !blocked.is_empty() => ("blocked", blocked),
            Some(failure) => ("failing", failure),
            None => ("active", String::new()),
        };
        api::WebhookStatus {
            webhook: convert::webhook(&webhook),
            state: state.to_owned(),
            problem,
            pending_count: pending().count() as u32,
            oldest_pending_at_ms: pending().map(|it| it.event.at.0).min().unwrap_or(0),
            delivered_at_ms: outbox.as_ref().and_then(|it| it.delivered_at).map_or(0, |at| at.0),
            secret_count: secret_count as u32,
        }
    }
}

#[tonic::async_trait]
impl WebhookService for Webhooks {
    async fn list_events(
        &self,
        request: Request<api::ListEventsRequest>,
    ) -> Result<Response<api::ListEventsResponse>, Status> {
        let request = request.into_inner();
        let company_id: CompanyId = parse(&request.company_id)?;
        let host = self.host(&company_id)?;
        let now = self.context.platform.clock.now();
        let pager = Pager::<Cursor>::new(request.page_size, &request.page_token, PAGE_SIZES)?;
        let after = if pager.after().is_some() { &request.page_token } else { &request.after };
        let mut cursor = match (after.as_str(), Timestamp(request.from_ms)) {
            ("", Timestamp(0)) => Cursor::at(now - FEED_DEFAULT_SPAN),
            ("", from) if from >= now - KEPT_FOR => Cursor::at(from),
            ("", _) => {
                return Err(status_of(
                    RejectionKind::InvalidArgument,
                    "MALFORMED_PERIOD",
                    "from_ms is more than 7 days ago",
                ));
            }
            (after, _) => Cursor::parse(after).ok_or_else(bad_cursor)?,
        };
        if !host.checkpoints_ready() {
            return Err(starting());
        }
        let page = cursor.read(&host, &company_id, pager.size()).await.map_err(|error| {
            if matches!(&error, TaskError::Log(error) if of_another_log(error)) {
                return pager.after().map_or_else(bad_cursor, |_| paging::malformed_token());
            }
            tracing::warn!(%company_id, error = error_chain(&error), "events cannot be read");
            status_of(RejectionKind::Unavailable, "LOG_UNREADABLE", "the events cannot be read now")
        })?;
        let events = page.events.iter().map(event_answer).collect();
        let next_page_token = if page.more { cursor.encode() } else { String::new() };
        Ok(Response::new(api::ListEventsResponse {
            events,
            cursor: cursor.encode(),
            more: page.more,
            next_page_token,
        }))
    }

    async fn list_webhooks(
        &self,
        request: Request<api::ListWebhooksRequest>,
    ) -> Result<Response<api::ListWebhooksResponse>, Status> {
        let mut webhooks = Vec::new();
        for endpoint in self.endpoints(&request.get_ref().company_id)? {
            webhooks.push(self.status(&endpoint).await);
        }
        Ok(Response::new(api::ListWebhooksResponse { webhooks }))
    }

    async fn list_webhook_deliveries(
        &self,
        request: Request<api::ListWebhookDeliveriesRequest>,
    ) -> Result<Response<api::ListWebhookDeliveriesResponse>, Status> {
        let request = request.into_inner();
        if !["", "pending", "delivered", "failed"].contains(&request.state.as_str()) {
            let message = "state is not pending, delivered or failed";
            return Err(status_of(RejectionKind::InvalidArgument, "UNKNOWN_STATE", message));
        }
        let pager = Pager::new(request.page_size, &request.page_token, PAGE_SIZES)?;
        let endpoint = self.endpoint(&request.company_id, &request.webhook_id)?;
        let outbox = endpoint.outbox.lock();
        let all = outbox.as_ref().ok_or_else(starting)?.deliveries();
        let found: Vec<_> =
            all.filter(|it| request.state.is_empty() || it.state.as_str() == request.state).collect();
        let total_count = found.len() as u32;
        let (page, next_page_token) = pager.sort(found, |it| Reverse((it.event.at, it.event.id.to_string())));
        let deliveries = page.into_iter().map(delivery_answer).collect();
        Ok(Response::new(api::ListWebhookDeliveriesResponse { deliveries, total_count, next_page_token }))
    }

    async fn test_webhook(
        &self,
        request: Request<api::TestWebhookRequest>,
    ) -> Result<Response<api::TestWebhookResponse>, Status> {
        let (request, platform) = (request.into_inner(), &self.context.platform);
        let event = Event::test(
            platform.mint.event(),
            platform.clock.now(),
            &parse::<CompanyId>(&request.company_id)?,
        );
        let event_id = event.id.to_string();
        self.command(&request.company_id, &request.webhook_id, Command::Send(event)).await?;
        Ok(Response::new(api::TestWebhookResponse { event_id }))
    }

    async fn enable_webhook(
        &self,
        request: Request<api::EnableWebhookRequest>,
    ) -> Result<Response<api::EnableWebhookResponse>, Status> {
        let request = request.into_inner();
        self.command(&request.company_id, &request.webhook_id, Command::Enable).await?;
        Ok(Response::new(api::EnableWebhookResponse {}))
    }

    async fn retry_webhook_delivery(
        &self,
        request: Request<api::RetryWebhookDeliveryRequest>,
    ) -> Result<Response<api::RetryWebhookDeliveryResponse>, Status> {
        let request = request.into_inner();
        let command = Command::Retry(parse(&request.event_id)?);
        self.command(&request.company_id, &request.webhook_id, command).await?;
        Ok(Response::new(api::RetryWebhookDeliveryResponse {}))
    }
}

fn event_answer(event: &Event) -> api::PublicEvent {
    let text = |key: &str| event.value(key).to_owned();
    let number = |key: &str| event.value(key).parse().unwrap_or(0);
    api::PublicEvent {
        id: event.id.to_string(),
        r#type: event.type_name.clone(),
        timestamp: event.at.to_string(),
        data: Some(api::PublicEventData {
            company_id: text("companyId"),
            contact_id: text("contactId"),
            queue_id: text("queueId"),
            agent_id: text("agentId"),
            to_queue_id: text("toQueueId"),
            to_agent_id: text("toAgentId"),
            cause: text("cause"),
            thread_id: text("threadId"),
            inbox_id: text("inboxId"),
            message_id: text("messageId"),
            message_number: number("messageNumber"),
            kind: text("kind"),
            case_number: number("caseNumber"),
            status: text("status"),
            reason: text("reason"),
        }),
    }
}

fn delivery_answer(delivery: &Delivery) -> api::WebhookDelivery {
    let attempts = delivery.attempts.iter().map(|it| api::WebhookAttempt {
        began_at_ms: it.at.0,
        duration_ms: it.duration_ms.0,
        status_number: it.status.into(),
        failure: it.failure.clone(),
    });
    api::WebhookDelivery {
        event: Some(event_answer(&delivery.event)),
        state: delivery.state.as_str().to_owned(),
        attempts: attempts.collect(),
        due_at_ms: if delivery.state == DeliveryState::Pending { delivery.due_at.0 } else { 0 },
    }
}
