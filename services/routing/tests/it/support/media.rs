//! A fake media node that records its requests.

use std::collections::BTreeSet;
use std::sync::Arc;

use parking_lot::{Mutex, MutexGuard};
use tokio::sync::mpsc;
use tonic::{Request, Response, Status};
use trunkline_media_api::v1 as media;
use trunkline_media_api::v1::media_service_server::MediaService;
use trunkline_proto::common::v1::destination::Place;

#[derive(Clone)]
pub struct FakeMedia {
    offers: mpsc::UnboundedSender<media::OfferContactRequest>,
    state: Arc<Mutex<MediaState>>,
}

#[derive(Default)]
pub struct MediaState {
    /// Contacts that are not here.
    pub gone: BTreeSet<String>,
    /// How many of the next offers get no answer.
    pub deaf_count: u32,
    /// Contacts sent to another queue, with visit and queue, each time it was asked.
    pub sent_on: Vec<(String, u32, String)>,
    /// Contacts turned away, with visit and reason, each time it was asked.
    pub turned_away: Vec<(String, u32, i32)>,
    pub cancelled: Vec<String>,
    /// The routing epoch of every offer, answered or not.
    pub epochs: Vec<u64>,
    /// `traceparent` of every offer taken.
    pub traces: Vec<String>,
}

impl FakeMedia {
    pub(super) fn new(offers: mpsc::UnboundedSender<media::OfferContactRequest>) -> Self {
        Self { offers, state: Arc::default() }
    }

    pub fn state(&self) -> MutexGuard<'_, MediaState> {
        self.state.lock()
    }
}

#[tonic::async_trait]
impl MediaService for FakeMedia {
    async fn describe_node(
        &self,
        _: Request<media::DescribeNodeRequest>,
    ) -> Result<Response<media::DescribeNodeResponse>, Status> {
        Err(Status::unimplemented("media nodes ask this each other"))
    }

    async fn offer_contact(
        &self,
        request: Request<media::OfferContactRequest>,
    ) -> Result<Response<media::OfferContactResponse>, Status> {
        let traceparent = trunkline_runtime::telemetry::extract(&request);
        let it = request.into_inner();
        let mut state = self.state();
        state.epochs.push(it.routing_epoch);
        if state.deaf_count > 0 {
            state.deaf_count -= 1;
            return Err(Status::unavailable("nobody hears"));
        }
        if state.gone.contains(&it.contact_id) {
            return Err(Status::not_found("no such contact"));
        }
        state.traces.push(traceparent);
        self.offers.send(it).unwrap();
        Ok(Response::new(media::OfferContactResponse {}))
    }

    async fn cancel_offer(
        &self,
        request: Request<media::CancelOfferRequest>,
    ) -> Result<Response<media::CancelOfferResponse>, Status> {
        self.state().cancelled.push(request.into_inner().offer_id);
        Ok(Response::new(media::CancelOfferResponse {}))
    }

    async fn turn_away_contact(
        &self,
        request: Request<media::TurnAwayContactRequest>,
    ) -> Result<Response<media::TurnAwayContactResponse>, Status> {
        let media::TurnAwayContactRequest { contact_id, visit, reason, queue_id, to, .. } =
            request.into_inner();
        let queue_id = match to.and_then(|to| to.place) {
            Some(Place::QueueId(queue_id)) => queue_id,
            Some(_) | None => queue_id,
        };
        let mut state = self.state();
        if state.deaf_count > 0 {
            state.deaf_count -= 1;
            return Err(Status::unavailable("nobody hears"));
        }
        match queue_id.is_empty() {
            true => state.turned_away.push((contact_id, visit, reason)),
            false => state.sent_on.push((contact_id, visit, queue_id)),
        }
        Ok(Response::new(media::TurnAwayContactResponse {}))
    }
}
