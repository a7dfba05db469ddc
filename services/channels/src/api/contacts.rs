//! The requests that channels answers as a media node does for calls: routing's offers, and the routes of all contacts.

use tonic::{Request, Response, Status};
use trunkline_channels_rules::{Offer, Rejection, Reservation};
use trunkline_media_api::v1 as api;
use trunkline_media_api::v1::contact_service_server::ContactService;
use trunkline_media_api::v1::media_service_server::MediaService;
use trunkline_model::facts::{About, FlowOutReason};
use trunkline_model::vocabulary::{
    AgentId, Cell, CompanyId, ContactId, Destination, Epoch, OfferId, QueueId, Timestamp,
};
use trunkline_proto::convert::{flow_out_reason, read_completion_result, read_destination};
use trunkline_runtime_host::guard::may_ask_about;

use super::{ChannelsApi, id, invalid, optional_id, text};
use crate::port::refused;
use crate::reservations;

#[tonic::async_trait]
impl MediaService for ChannelsApi {
    async fn offer_contact(
        &self,
        request: Request<api::OfferContactRequest>,
    ) -> Result<Response<api::OfferContactResponse>, Status> {
        let port = self.0.port(Cell(request.get_ref().cell))?.traced(&request);
        let it = request.into_inner();
        let reservation = Reservation {
            offer_id: id(&it.offer_id)?,
            agent_id: id(&it.agent_id)?,
            contact_id: id(&it.contact_id)?,
            token: it.token,
        };
        let (epoch, offer) = (
            Epoch(it.routing_epoch),
            Offer { reservation, visit: it.visit, expires_at: Timestamp(it.expires_at_ms) },
        );
        port.decide(move |it| it.admit_routing(epoch).and_then(|()| it.offer(offer))).await?;
        Ok(Response::new(api::OfferContactResponse {}))
    }

    async fn cancel_offer(
        &self,
        request: Request<api::CancelOfferRequest>,
    ) -> Result<Response<api::CancelOfferResponse>, Status> {
        let it = request.into_inner();
        let (contact_id, offer_id): (ContactId, OfferId) = (id(&it.contact_id)?, id(&it.offer_id)?);
        let (port, epoch) = (self.0.port(Cell(it.cell))?, Epoch(it.routing_epoch));
        port.decide(move |it| it.admit_routing(epoch).map(|()| it.cancel_offer(&contact_id, &offer_id)))
            .await?;
        Ok(Response::new(api::CancelOfferResponse {}))
    }

    async fn turn_away_contact(
        &self,
        request: Request<api::TurnAwayContactRequest>,
    ) -> Result<Response<api::TurnAwayContactResponse>, Status> {
        let api::TurnAwayContactRequest { contact_id, visit, cell, routing_epoch, reason, queue_id, to } =
            request.into_inner();
        let contact_id: ContactId = id(&contact_id)?;
        let reason = FlowOutReason::ALL.into_iter().find(|it| flow_out_reason(*it) == reason);
        let reason =
            reason.ok_or_else(|| invalid("BAD_REASON", "there is no such reason to leave a queue"))?;
        let to = match to {
            Some(to) => {
                read_destination(to).map_err(|error| invalid("MALFORMED_DESTINATION", error.to_string()))?
            }
            None => optional_id::<QueueId>(&queue_id)?.map_or_else(Destination::end, Destination::Queue),
        };
        let (port, epoch) = (self.0.port(Cell(cell))?, Epoch(routing_epoch));
        port.decide(move |it| {
            it.admit_routing(epoch).map(|()| it.turn_away(&contact_id, visit, reason, &to))
        })
        .await?;
        Ok(Response::new(api::TurnAwayContactResponse {}))
    }

    async fn describe_node(
        &self,
        _: Request<api::DescribeNodeRequest>,
    ) -> Result<Response<api::DescribeNodeResponse>, Status> {
        Err(calls_only())
    }
}

fn calls_only() -> Status {
    Status::unimplemented("channels carries no calls: ask a media node")
}

#[tonic::async_trait]
impl ContactService for ChannelsApi {
    async fn open_contact(
        &self,
        request: Request<api::OpenContactRequest>,
    ) -> Result<Response<api::OpenContactResponse>, Status> {
        let it = request.get_ref();
        may_ask_about(&request, &it.company_id)?;
        let about = About {
            reference: text("reference", &it.reference, 0..=100)?,
            subject: text("subject", &it.subject, 0..=200)?,
            link: text("link", &it.link, 0..=500)?,
            author: text("author", &it.author, 1..=128)?,
            ..About::default()
        };
        let (company_id, queue_id): (CompanyId, QueueId) = (id(&it.company_id)?, id(&it.queue_id)?);
        let port = self.of_company(&company_id, Rejection::UnknownQueue(queue_id.clone()))?.traced(&request);
        if port.platform().health.disk_full() {
            return Err(refused(Rejection::Full));
        }
        let new_id = port.platform().mint.contact();
        let (contact_id, known) =
            port.decide(move |it| it.open_contact(new_id, &company_id, &queue_id, about)).await?;
        Ok(Response::new(api::OpenContactResponse { contact_id: contact_id.to_string(), known }))
    }

    async fn schedule_callback(
        &self,
        _: Request<api::ScheduleCallbackRequest>,
    ) -> Result<Response<api::ScheduleCallbackResponse>, Status> {
        Err(calls_only())
    }

    async fn promise_callback(
        &self,
        _: Request<api::PromiseCallbackRequest>,
    ) -> Result<Response<api::PromiseCallbackResponse>, Status> {
        Err(calls_only())
    }

    async fn close_contact(
        &self,
        request: Request<api::CloseContactRequest>,
    ) -> Result<Response<api::CloseContactResponse>, Status> {
        let it = request.get_ref();
        may_ask_about(&request, &it.company_id)?;
        let (company_id, contact_id): (CompanyId, ContactId) = (id(&it.company_id)?, id(&it.contact_id)?);
        let port = self.of_company(&company_id, Rejection::UnknownContact)?.traced(&request);
        port.decide(move |it| it.close(&company_id, &contact_id)).await?;
        Ok(Response::new(api::CloseContactResponse {}))
    }

    async fn take_contact(
        &self,
        request: Request<api::TakeContactRequest>,
    ) -> Result<Response<api::TakeContactResponse>, Status> {
        let it = request.get_ref();
        let (agent_id, contact_id): (AgentId, ContactId) = (id(&it.agent_id)?, id(&it.contact_id)?);
        let port = self.of_agent(&agent_id)?.traced(&request);
        reservations::take(port, agent_id, contact_id).await?;
        Ok(Response::new(api::TakeContactResponse {}))
    }

    async fn decline_contact(
        &self,
        request: Request<api::DeclineContactRequest>,
    ) -> Result<Response<api::DeclineContactResponse>, Status> {
        let it = request.get_ref();
        let (agent_id, contact_id): (AgentId, ContactId) = (id(&it.agent_id)?, id(&it.contact_id)?);
        let port = self.of_agent(&agent_id)?.traced(&request);
        port.decide(move |it| it.decline(&agent_id, &contact_id)).await?;
        Ok(Response::new(api::DeclineContactResponse {}))
    }

    async fn complete_contact(
        &self,
        request: Request<api::CompleteContactRequest>,
    ) -> Result<Response<api::CompleteContactResponse>, Status> {
        let it = request.get_ref();
        let (agent_id, contact_id): (AgentId, ContactId) = (id(&it.agent_id)?, id(&it.contact_id)?);
        let result =
            read_completion_result(it.result).map_err(|error| invalid("BAD_RESULT", error.to_string()))?;
        let (port, last_seen_number) = (self.of_agent(&agent_id)?.traced(&request), it.last_seen_number);
        port.decide(move |it| it.complete(&agent_id, &contact_id, last_seen_number, result)).await?;
        Ok(Response::new(api::CompleteContactResponse {}))
    }
}
