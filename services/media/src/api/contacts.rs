//! The API for agents' desktops and other clients: they schedule and cancel callbacks, and agents decline and complete calls.

use std::sync::Arc;

use tonic::{Request, Response, Status};
use trunkline_media_api::v1 as api;
use trunkline_media_api::v1::contact_service_server::ContactService;
use trunkline_media_rules::{CallControl, CallRefusal, serves};
use trunkline_model::facts::About;
use trunkline_model::vocabulary::{
    AgentId, CallbackTerms, CalledFirst, CallingHours, Channel, CompanyId, ContactId, Millis, Owner,
    PhoneNumber, QueueId, Timestamp,
};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::telemetry;
use trunkline_runtime_host::guard::may_ask_about;

use crate::api::offers::{gone, id};
use crate::intake::opening::{NotOpened, OpenRequest, ScheduledCallback};
use crate::node::Node;
use crate::node::gate::NotPermitted;
use crate::node::inbox::{CallMessage, ContactAction, Reply, ask};
use crate::node::pool::not_owned;

const MINUTE: i64 = 60_000;
const DAY: i64 = 86_400_000;
/// How far ahead a callback can be arranged.
const DUE_AHEAD_MAX: Millis = Millis(31 * DAY);

pub(crate) struct ContactApi(pub Arc<Node>);

pub(crate) fn refused(code: &'static str, why: impl Into<String>) -> Status {
    status_of(RejectionKind::InvalidArgument, code, why.into())
}

/// A text without outer white space. Refused when it has fewer than `least` or more than `most` bytes.
pub(crate) fn text(what: &str, text: String, least: usize, most: usize) -> Result<String, Status> {
    match text.trim().len() {
        len if (least..=most).contains(&len) => Ok(text.trim().to_owned()),
        len => Err(refused("BAD_TEXT", format!("{what} has {len} bytes: expected {least} to {most}"))),
    }
}

pub(crate) fn about(
    reference: String,
    subject: String,
    link: String,
    author: String,
) -> Result<About, Status> {
    Ok(About {
        channel: Channel::Voice,
        reference: text("reference", reference, 0, 100)?,
        subject: text("subject", subject, 0, 200)?,
        link: text("link", link, 0, 500)?,
        author: text("author", author, 1, 128)?,
    })
}

/// A duration in ms. Zero means `otherwise`; a value outside `bounds` is refused.
fn span(
    what: &str,
    said: i64,
    otherwise: i64,
    bounds: std::ops::RangeInclusive<i64>,
) -> Result<Millis, Status> {
    match said {
        0 => Ok(Millis(otherwise)),
        said if bounds.contains(&said) => Ok(Millis(said)),
        said => {
            let why = format!("{what} is {said}: expected {} to {}", bounds.start(), bounds.end());
            Err(refused("OUT_OF_BOUNDS", why))
        }
    }
}

pub(crate) fn not_opened(why: &NotOpened) -> Status {
    let (kind, code) = match why {
        // Another media node may be able to open the contact.
        NotOpened::Closed | NotOpened::NoOperator => (RejectionKind::Unavailable, "NOT_OPEN"),
        NotOpened::OtherPool(why) => return not_owned(*why),
        NotOpened::NoTrunk => (RejectionKind::FailedPrecondition, "NO_TRUNK"),
        NotOpened::Number(_) => (RejectionKind::FailedPrecondition, "NUMBER_NOT_ALLOWED"),
        NotOpened::Full => (RejectionKind::Unavailable, "NODE_FULL"),
        NotOpened::UnknownQueue(_) => (RejectionKind::InvalidArgument, "UNKNOWN_QUEUE"),
        NotOpened::OtherChannel { .. } => (RejectionKind::InvalidArgument, "OTHER_CHANNEL"),
        NotOpened::NotPermitted(NotPermitted::Unavailable) => {
            (RejectionKind::Unavailable, "GATE_UNAVAILABLE")
        }
        NotOpened::NotPermitted(NotPermitted::Refused(it)) => {
            let code = match it.rule.as_str() {
                "do_not_call" | "registry" => "DO_NOT_CALL",
                "consent" => "NO_CONSENT",
                "hours" => "OUTSIDE_CALLING_HOURS",
                "limit" => "CALL_LIMIT_REACHED",
                _ => "CALL_NOT_ALLOWED",
            };
            (RejectionKind::FailedPrecondition, code)
        }
    };
    status_of(kind, code, why.to_string())
}

impl ContactApi {
    /// The company of a queue that the agent can serve. Other queues are not found for the agent.
    fn served(&self, agent_id: &AgentId, queue_id: &QueueId) -> Result<CompanyId, Status> {
        let at = self.0.now();
        let directory = self.0.directory.read();
        let (agent, queue) = (directory.agent(agent_id, at), directory.queue(queue_id, at));
        let served = agent.zip(queue).filter(|(agent, queue)| serves(&directory, agent, queue, at));
        served.map(|(_, queue)| queue.company_id.clone()).ok_or_else(|| {
            let why = format!("{agent_id} serves no queue {queue_id}");
            status_of(RejectionKind::NotFound, "UNKNOWN_QUEUE", why)
        })
    }

    async fn open(&self, order: OpenRequest, traceparent: &str) -> Result<(String, bool), Status> {
        let opened = self.0.open_contact(order, traceparent).await;
        opened.map(|(contact_id, known)| (contact_id.to_string(), known)).map_err(|why| not_opened(&why))
    }

    async fn act(&self, contact_id: &str, action: ContactAction) -> Result<(), Status> {
        command(&self.0, contact_id, |reply| CallMessage::Action { action, reply }).await
    }
}

/// Sends a command to a contact of this node, and waits for its result.
pub(crate) async fn command(
    node: &Node,
    contact_id: &str,
    message: impl FnOnce(Reply) -> CallMessage,
) -> Result<(), Status> {
    let contact_id: ContactId = id(contact_id)?;
    let contact = node.contact(&contact_id).ok_or_else(|| gone(&contact_id))?;
    match ask(&contact, message).await {
        Some(Ok(())) => Ok(()),
        None | Some(Err(CallRefusal::OtherCompany)) => Err(gone(&contact_id)),
        Some(Err(why)) => Err(status_of(
            RejectionKind::FailedPrecondition,
            why.code(),
            format!("contact {contact_id} {why}"),
        )),
    }
}

fn scheduled_callback(
    request: &api::ScheduleCallbackRequest,
    now: Timestamp,
) -> Result<ScheduledCallback, Status> {
    let number =
        PhoneNumber::parse(&request.number).map_err(|error| refused("BAD_NUMBER", error.to_string()))?;
    let due_at = Timestamp(if request.due_at_ms == 0 { now.0 } else { request.due_at_ms });
    if due_at > now + DUE_AHEAD_MAX {
        return Err(refused("OUT_OF_BOUNDS", "due_at_ms is more than 31 days from now"));
    }
    let within_ms = span("within_ms", request.within_ms, DAY, MINUTE..=7 * DAY)?;
    let retry_ms = span("retry_ms", request.retry_ms, 5 * MINUTE, MINUTE..=DAY)?;
    let attempts_max = match request.attempt_count_max {
        0 => 3,
        count @ 1..=10 => count,
        count => {
            return Err(refused("OUT_OF_BOUNDS", format!("attempt_count_max is {count}: expected 1 to 10")));
        }
    };
    let owned_for = span("owned_for_ms", request.owned_for_ms, within_ms.0, 1_000..=7 * DAY)?;
    let owner = match request.agent_id.as_str() {
        "" => None,
        agent_id => Some(Owner { agent_id: id(agent_id)?, until: due_at.max(now) + owned_for }),
    };
    let terms = CallbackTerms {
        prompt: String::new(),
        first: CalledFirst::Agent,
        attempts_max,
        retry_ms,
        ring_ms: Millis(30_000),
        within_ms,
        // The gate checks the calling hours of a lead. Any other person has chosen the time.
        hours: CallingHours::ALWAYS,
        trunk_id: None,
    };
    Ok(ScheduledCallback {
        number,
        terms,
        due_at,
        owner,
        customer_requested: request.customer_requested,
        placed: None,
    })
}

#[tonic::async_trait]
impl ContactService for ContactApi {
    async fn open_contact(
        &self,
        _: Request<api::OpenContactRequest>,
    ) -> Result<Response<api::OpenContactResponse>, Status> {
        Err(Status::unimplemented("digital contacts are opened by the service channels"))
    }

    async fn schedule_callback(
        &self,
        request: Request<api::ScheduleCallbackRequest>,
    ) -> Result<Response<api::ScheduleCallbackResponse>, Status> {
        may_ask_about(&request, &request.get_ref().company_id)?;
        let traceparent = telemetry::extract(&request);
        let request = request.into_inner();
        let callback = scheduled_callback(&request, self.0.now())?;
        let api::ScheduleCallbackRequest { company_id, queue_id, reference, subject, link, author, .. } =
            request;
        let about = about(reference, subject, link, author)?;
        let order = OpenRequest {
            company_id: id(&company_id)?,
            queue_id: id(&queue_id)?,
            about,
            callback,
            agent_id: None,
        };
        let (contact_id, known) = self.open(order, &traceparent).await?;
        Ok(Response::new(api::ScheduleCallbackResponse { contact_id, known }))
    }

    async fn promise_callback(
        &self,
        request: Request<api::PromiseCallbackRequest>,
    ) -> Result<Response<api::PromiseCallbackResponse>, Status> {
        let traceparent = telemetry::extract(&request);
        let it = request.into_inner();
        let (agent_id, queue_id) = (id(&it.agent_id)?, id(&it.queue_id)?);
        let company_id = self.served(&agent_id, &queue_id)?;
        let wanted = api::ScheduleCallbackRequest {
            number: it.number,
            due_at_ms: it.due_at_ms,
            customer_requested: it.customer_requested,
            agent_id: if it.own { it.agent_id.clone() } else { String::new() },
            ..api::ScheduleCallbackRequest::default()
        };
        let callback = scheduled_callback(&wanted, self.0.now())?;
        let about = about(it.reference, it.subject, String::new(), it.agent_id)?;
        let (contact_id, known) = self
            .open(
                OpenRequest { company_id, queue_id, about, callback, agent_id: Some(agent_id) },
                &traceparent,
            )
            .await?;
        Ok(Response::new(api::PromiseCallbackResponse { contact_id, known }))
    }

    async fn close_contact(
        &self,
        request: Request<api::CloseContactRequest>,
    ) -> Result<Response<api::CloseContactResponse>, Status> {
        may_ask_about(&request, &request.get_ref().company_id)?;
        let api::CloseContactRequest { company_id, contact_id } = request.into_inner();
        self.act(&contact_id, ContactAction::Close(id(&company_id)?)).await?;
        Ok(Response::new(api::CloseContactResponse {}))
    }

    async fn take_contact(
        &self,
        request: Request<api::TakeContactRequest>,
    ) -> Result<Response<api::TakeContactResponse>, Status> {
        let api::TakeContactRequest { contact_id, agent_id } = request.into_inner();
        self.act(&contact_id, ContactAction::Take(id(&agent_id)?)).await?;
        Ok(Response::new(api::TakeContactResponse {}))
    }

    async fn decline_contact(
        &self,
        request: Request<api::DeclineContactRequest>,
    ) -> Result<Response<api::DeclineContactResponse>, Status> {
        let api::DeclineContactRequest { contact_id, agent_id } = request.into_inner();
        let (agent_id, decline) = (id(&agent_id)?, CallControl::Decline);
        command(&self.0, &contact_id, |reply| CallMessage::Control { agent_id, command: decline, reply })
            .await?;
        Ok(Response::new(api::DeclineContactResponse {}))
    }

    async fn complete_contact(
        &self,
        request: Request<api::CompleteContactRequest>,
    ) -> Result<Response<api::CompleteContactResponse>, Status> {
        let api::CompleteContactRequest { contact_id, agent_id, .. } = request.into_inner();
        self.act(&contact_id, ContactAction::Complete(id(&agent_id)?)).await?;
        Ok(Response::new(api::CompleteContactResponse {}))
    }
}
