//! Answers routing's commands: offer a contact to an agent, withdraw an offer, send a contact out of its queue.

use std::sync::Arc;

use tonic::{Request, Response, Status};
use trunkline_media_api::v1::media_service_server::MediaService;
use trunkline_media_api::v1::{
    CancelOfferRequest, CancelOfferResponse, DescribeNodeRequest, DescribeNodeResponse, OfferContactRequest,
    OfferContactResponse, TurnAwayContactRequest, TurnAwayContactResponse,
};
use trunkline_media_rules::Offer;
use trunkline_model::facts::FlowOutReason;
use trunkline_model::vocabulary::{AgentId, Cell, ContactId, Destination, Epoch, OfferId, Timestamp};
use trunkline_proto::common::v1::Destination as WireDestination;
use trunkline_proto::contacts::v1::FlowOutReason as WireReason;
use trunkline_proto::convert::read_destination;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::telemetry;

use crate::node::Node;
use crate::node::inbox::{CallMessage, ask};

pub(crate) struct MediaApi(pub Arc<Node>);

impl MediaApi {
    /// Refuses a command of a routing owner that another owner has replaced.
    fn check_epoch(&self, cell: u32, epoch: u64) -> Result<(), Status> {
        self.0.routing_owners.lock().admit(Cell(cell), Epoch(epoch)).map_err(|newest| {
            let message =
                format!("routing epoch {epoch} of cell {cell} is out of date: the newest is {newest}");
            status_of(RejectionKind::FailedPrecondition, "STALE_EPOCH", message)
        })
    }
}

/// Where routing sends a contact. Requests without the field `to` come from older clients: an overflow named a queue,
/// and every other reason ended the contact.
fn sent_to(
    reason: FlowOutReason,
    queue_id: &str,
    to: Option<WireDestination>,
) -> Result<Destination, Status> {
    match (reason, queue_id, to) {
        (_, "", Some(to)) => read_destination(to).map_err(|error| {
            status_of(RejectionKind::InvalidArgument, "MALFORMED_DESTINATION", error.to_string())
        }),
        (FlowOutReason::Overflowed, queue_id, None) if !queue_id.is_empty() => {
            id(queue_id).map(Destination::Queue)
        }
        (reason, "", None) if reason != FlowOutReason::Overflowed => Ok(Destination::end()),
        _ => {
            let message = "the reason OVERFLOWED needs a queue, and no other reason may have one";
            Err(status_of(RejectionKind::InvalidArgument, "BAD_REASON", message))
        }
    }
}

pub(crate) fn gone(contact_id: &ContactId) -> Status {
    let message = format!("contact {contact_id} is not on this node");
    status_of(RejectionKind::NotFound, "CONTACT_GONE", message)
}

pub(crate) fn id<T: std::str::FromStr<Err: std::fmt::Display>>(text: &str) -> Result<T, Status> {
    text.parse()
        .map_err(|error: T::Err| status_of(RejectionKind::InvalidArgument, "MALFORMED_ID", error.to_string()))
}

/// The reasons for which routing may send a contact away. Only media itself uses the others.
fn flow_out(reason: i32) -> Result<FlowOutReason, Status> {
    match WireReason::try_from(reason) {
        Ok(WireReason::QueueFull) => Ok(FlowOutReason::QueueFull),
        Ok(WireReason::NobodySignedIn) => Ok(FlowOutReason::NobodySignedIn),
        Ok(WireReason::QueueDrained) => Ok(FlowOutReason::QueueDrained),
        Ok(WireReason::NobodyCan) => Ok(FlowOutReason::NobodyCan),
        Ok(WireReason::NobodyReady) => Ok(FlowOutReason::NobodyReady),
        Ok(WireReason::Overflowed) => Ok(FlowOutReason::Overflowed),
        Ok(WireReason::ClientCentre) => Ok(FlowOutReason::ClientCentre),
        // The callback is called off.
        Ok(WireReason::CallbackPromised) => Ok(FlowOutReason::CallbackPromised),
        Ok(
            WireReason::Unspecified
            | WireReason::WaitedTooLong
            | WireReason::MediaLost
            | WireReason::Drained
            | WireReason::ExitKey
            | WireReason::CallbackBegun
            | WireReason::CallbackFailed
            | WireReason::CalledOff,
        )
        | Err(_) => {
            let message = format!("routing may not turn a contact away for reason {reason}");
            Err(status_of(RejectionKind::InvalidArgument, "BAD_REASON", message))
        }
    }
}

#[tonic::async_trait]
impl MediaService for MediaApi {
    async fn offer_contact(
        &self,
        request: Request<OfferContactRequest>,
    ) -> Result<Response<OfferContactResponse>, Status> {
        let traceparent = telemetry::extract(&request);
        let OfferContactRequest {
            offer_id,
            contact_id,
            agent_id,
            token,
            cell,
            routing_epoch,
            expires_at_ms,
            visit,
            device_uri,
        } = request.into_inner();
        let (offer_id, contact_id, agent_id): (OfferId, ContactId, AgentId) =
            (id(&offer_id)?, id(&contact_id)?, id(&agent_id)?);
        self.check_epoch(cell, routing_epoch)?;
        let contact = self.0.contact(&contact_id).ok_or_else(|| gone(&contact_id))?;
        self.0.close_open_line(&agent_id).await;
        // Routing's URI takes precedence, because routing reads the agents log sooner than this node does.
        let device_uri = Some(device_uri).filter(|uri| !uri.is_empty()).or_else(|| {
            let phones = self.0.phones.read();
            phones.to_call(&agent_id, self.0.now()).map(|device| device.contact_uri.clone())
        });
        let offer = Box::new(Offer {
            offer_id,
            agent_id,
            token,
            visit,
            expires_at: Timestamp(expires_at_ms),
            leg_id: self.0.platform.mint.leg(),
            device_uri,
        });
        let live =
            ask(&contact, |reply| CallMessage::Offer { offer, traceparent, reply }).await == Some(true);
        live.then(|| Response::new(OfferContactResponse {})).ok_or_else(|| gone(&contact_id))
    }

    async fn cancel_offer(
        &self,
        request: Request<CancelOfferRequest>,
    ) -> Result<Response<CancelOfferResponse>, Status> {
        let CancelOfferRequest { offer_id, contact_id, cell, routing_epoch } = request.into_inner();
        let (offer_id, contact_id): (OfferId, ContactId) = (id(&offer_id)?, id(&contact_id)?);
        self.check_epoch(cell, routing_epoch)?;
        if let Some(contact) = self.0.contact(&contact_id) {
            ask(&contact, |reply| CallMessage::CancelOffer { offer_id, reply }).await;
        }
        // When the contact has ended, so has its offer.
        Ok(Response::new(CancelOfferResponse {}))
    }

    async fn describe_node(
        &self,
        _: Request<DescribeNodeRequest>,
    ) -> Result<Response<DescribeNodeResponse>, Status> {
        Ok(Response::new(self.0.described()))
    }

    async fn turn_away_contact(
        &self,
        request: Request<TurnAwayContactRequest>,
    ) -> Result<Response<TurnAwayContactResponse>, Status> {
        let TurnAwayContactRequest { contact_id, visit, cell, routing_epoch, reason, queue_id, to } =
            request.into_inner();
        let contact_id: ContactId = id(&contact_id)?;
        let reason = flow_out(reason)?;
        let to = self.0.resolve_destination(&sent_to(reason, &queue_id, to)?, None);
        let to =
            to.map_err(|missing| status_of(RejectionKind::Unavailable, "UNKNOWN_DESTINATION", missing))?;
        self.check_epoch(cell, routing_epoch)?;
        if let Some(contact) = self.0.contact(&contact_id) {
            ask(&contact, |reply| CallMessage::Leave { visit, reason, to, reply }).await;
        }
        // When the contact has ended, it is in no queue.
        Ok(Response::new(TurnAwayContactResponse {}))
    }
}
