//! Sends the router's requests to agent-state and media. Each request runs beside the owner, and its answer becomes an
//! input.

use std::collections::BTreeMap;
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tonic::{Code, Request, Status};
use trunkline_agent_state_api::v1 as agent_state;
use trunkline_media_api::v1 as media;
use trunkline_media_api::v1::media_service_client::MediaServiceClient;
use trunkline_model::facts::{FlowOutReason, WayOut};
use trunkline_model::vocabulary::{Cell, Destination, Epoch, NodeId, OfferId};
use trunkline_proto::common::v1::Channel;
use trunkline_proto::convert::{destination, flow_out_reason};
use trunkline_routing_rules::{
    Input, OfferCommand, OfferRefusal, ReleaseCommand, ReservationRequest, StandByPlan, TurnAwayCommand,
};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::grpc;
use trunkline_runtime::grpc::in_process::UnaryChannel;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::retry::Backoff;
use trunkline_runtime::telemetry::{Span, inject};
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::agent_state_client::{AgentStateClient, undecided};
use trunkline_runtime_host::lease::Tenure;
use trunkline_runtime_host::owner::Grant;
use trunkline_runtime_host::platform::Platform;

const BACKOFF: Backoff = Backoff::fixed(Duration::from_millis(100));
/// How long one try of a media command may take.
const MEDIA_TRY_MAX: Duration = Duration::from_secs(1);

/// The requests of one tenure. They end with it, and none is sent after its lease has ended.
pub(crate) struct Effects {
    cell: Cell,
    epoch: Epoch,
    tenure: Tenure,
    node_id: String,
    clock: Clock,
    mint: IdGenerator,
    client: AgentStateClient,
    nodes: BTreeMap<String, MediaServiceClient<UnaryChannel>>,
    answers: mpsc::Sender<Input>,
    under_way: JoinSet<()>,
}

impl Effects {
    pub(crate) fn new(platform: &Platform, cell: Cell, grant: &Grant, answers: mpsc::Sender<Input>) -> Self {
        Self {
            cell,
            epoch: grant.epoch,
            tenure: grant.tenure.clone(),
            node_id: platform.node_id.to_string(),
            clock: platform.clock.clone(),
            mint: platform.mint.clone(),
            client: grant.client.clone(),
            nodes: BTreeMap::new(),
            answers,
            under_way: JoinSet::new(),
        }
    }

    fn spawn(&mut self, question: impl Future<Output = ()> + Send + 'static) {
        while self.under_way.try_join_next().is_some() {}
        let tenure = self.tenure.clone();
        self.under_way.spawn(async move {
            tokio::select! {
                biased;
                // Polled before the request: a suspended process may resume here, possibly during a retry, when another process
                // already owns the partition.
                () = tenure.over() => {}
                () = question => {}
            }
        });
    }

    /// Asks for the reservations of one turn, under one command id until agent-state answers.
    pub(crate) fn reserve(&mut self, wishes: Vec<ReservationRequest>, spans: Vec<Span>) {
        let request = agent_state::ReserveAgentsRequest {
            campaign_id: String::new(),
            command_id: self.mint.command().to_string(),
            cell: self.cell.0,
            routing_epoch: self.epoch.0,
            wishes: wishes.iter().map(wish).collect(),
        };
        let traceparent = spans.first().map(Span::traceparent).unwrap_or_default();
        let (client, answers) = (self.client.with_traceparent(&traceparent), self.answers.clone());
        self.spawn(async move {
            let answered = match BACKOFF.retry(|| client.reserve_agents(request.clone()), undecided).await {
                Ok(response) => answers_of(response.answers),
                Err(status) => refused_all(&wishes, &status),
            };
            for (span, (_, answer)) in spans.iter().zip(&answered) {
                if let Err(refusal) = answer {
                    span.fail(refusal);
                }
            }
            drop(spans);
            // The owner may have ended: then the next one asks again.
            let _ = answers.send(Input::ReservationsAnswered { answers: answered }).await;
        });
    }

    /// Asks agent-state for stand-bys, once: the router asks again for those that the agents log does not show.
    pub(crate) fn blend(&mut self, StandByPlan { requests, recalls }: StandByPlan) {
        recalls.into_iter().for_each(|recall| self.release(recall, String::new()));
        for (campaign_id, wishes) in requests {
            let request = agent_state::ReserveAgentsRequest {
                campaign_id: campaign_id.to_string(),
                command_id: self.mint.command().to_string(),
                cell: self.cell.0,
                routing_epoch: self.epoch.0,
                wishes: wishes.iter().map(wish).collect(),
            };
            let client = self.client.clone();
            self.spawn(async move {
                if let Err(status) = client.reserve_agents(request).await {
                    tracing::debug!(%campaign_id, %status, "agent-state granted no stand-bys");
                }
            });
        }
    }

    /// Tells the media node to call the agent, until it answers or the offer's deadline has passed.
    pub(crate) fn offer(&mut self, command: OfferCommand, traceparent: String) {
        let message = media::OfferContactRequest {
            offer_id: command.offer_id.to_string(),
            contact_id: command.contact_id.to_string(),
            agent_id: command.agent_id.to_string(),
            token: command.token,
            cell: self.cell.0,
            routing_epoch: self.epoch.0,
            expires_at_ms: command.expires_at.0,
            visit: command.visit,
            device_uri: command.device_uri.clone().unwrap_or_default(),
        };
        let node = self.node(&command.node_id, &command.address);
        let (clock, answers) = (self.clock.clone(), self.answers.clone());
        self.spawn(async move {
            let attempt = || {
                let (mut node, request) = (node.clone(), media_request(message.clone(), &traceparent));
                async move { node.offer_contact(request).await }
            };
            let again = |status: &Status| unanswered(status) && clock.now() < command.expires_at;
            let answer = match BACKOFF.retry(attempt, again).await {
                Ok(_) => Input::OfferTaken { offer_id: command.offer_id },
                Err(status) if unanswered(&status) => {
                    Input::OfferRefused { offer: command, refusal: OfferRefusal::NodeUnreachable }
                }
                Err(status) => {
                    if status.code() != Code::NotFound {
                        tracing::warn!(offer_id = %command.offer_id, %status, "media refused an offer");
                    }
                    Input::OfferRefused { offer: command, refusal: OfferRefusal::ContactGone }
                }
            };
            let _ = answers.send(answer).await;
        });
    }

    /// Sends the cancellation of an offer to the media node, without retries.
    pub(crate) fn cancel(&mut self, command: OfferCommand, traceparent: String) {
        let message = media::CancelOfferRequest {
            offer_id: command.offer_id.to_string(),
            contact_id: command.contact_id.to_string(),
            cell: self.cell.0,
            routing_epoch: self.epoch.0,
        };
        let mut node = self.node(&command.node_id, &command.address);
        self.spawn(async move {
            if let Err(status) = node.cancel_offer(media_request(message, &traceparent)).await {
                tracing::debug!(offer_id = %command.offer_id, %status, "an offer could not be cancelled");
            }
        });
    }

    /// Tells the media node that the contact leaves its queue, without retries; the router repeats the command itself.
    pub(crate) fn turn_away(&mut self, command: TurnAwayCommand, traceparent: String) {
        let WayOut { reason, to } = &command.way_out;
        // An end and an overflow into another queue are sent as usual.
        let (queue_id, to) = match to {
            Destination::Queue(queue_id) if *reason == FlowOutReason::Overflowed => {
                (queue_id.to_string(), None)
            }
            to if *to == Destination::end() && *reason != FlowOutReason::Overflowed => (String::new(), None),
            to => (String::new(), destination(to)),
        };
        let message = media::TurnAwayContactRequest {
            contact_id: command.contact_id.to_string(),
            visit: command.visit,
            cell: self.cell.0,
            routing_epoch: self.epoch.0,
            reason: flow_out_reason(*reason),
            queue_id,
            to,
        };
        let mut node = self.node(&command.node_id, &command.address);
        self.spawn(async move {
            if let Err(status) = node.turn_away_contact(media_request(message, &traceparent)).await {
                tracing::debug!(contact_id = %command.contact_id, %status, "a contact could not be turned away");
            }
        });
    }

    /// Tells agent-state that the reservation is over, until it answers.
    pub(crate) fn release(&mut self, command: ReleaseCommand, traceparent: String) {
        let request = agent_state::ReleaseReservationRequest {
            command_id: self.mint.command().to_string(),
            agent_id: command.agent_id.to_string(),
            offer_id: command.offer_id.to_string(),
            token: command.token,
            outcome: agent_state::ReservationOutcome::Rescinded.into(),
            node_id: self.node_id.clone(),
            epoch: self.epoch.0,
            wrap_up_skipped: false,
        };
        let client = self.client.with_traceparent(&traceparent);
        self.spawn(async move {
            let attempt = || client.release_reservation(request.clone());
            if let Err(status) = BACKOFF.retry(attempt, undecided).await {
                tracing::warn!(offer_id = %command.offer_id, %status, "a reservation was not released");
            }
        });
    }

    fn node(&mut self, node_id: &NodeId, address: &str) -> MediaServiceClient<UnaryChannel> {
        let service = if node_id.channels_cell().is_some() { Identity::Channels } else { Identity::Media };
        let connect = || {
            let remote = grpc::channel_to(service, address, grpc::DEADLINE_DEFAULT);
            MediaServiceClient::new(UnaryChannel::new(address, remote, MEDIA_TRY_MAX))
        };
        self.nodes.entry(address.to_owned()).or_insert_with(connect).clone()
    }
}

/// Whether the media node gave no definite answer, so that the request may be retried.
fn unanswered(status: &Status) -> bool {
    matches!(status.code(), Code::Unavailable | Code::DeadlineExceeded | Code::Cancelled | Code::Unknown)
}

fn media_request<T>(message: T, traceparent: &str) -> Request<T> {
    let mut request = Request::new(message);
    request.set_timeout(MEDIA_TRY_MAX);
    inject(&mut request, traceparent);
    request
}

fn wish(wish: &ReservationRequest) -> agent_state::ReservationWish {
    agent_state::ReservationWish {
        offer_id: wish.offer_id.to_string(),
        agent_id: wish.agent_id.to_string(),
        contact_id: wish.contact_id.to_string(),
        company_id: wish.company_id.to_string(),
        queue_id: wish.queue_id.to_string(),
        node_id: wish.node_id.to_string(),
        expires_at_ms: wish.expires_at.0,
        ring_many: wish.ring_many,
        channel: Channel::from(wish.channel).into(),
        beside: wish.beside,
    }
}

type Answers = Vec<(OfferId, Result<u64, String>)>;

fn answers_of(answers: Vec<agent_state::ReservationAnswer>) -> Answers {
    let answer = |it: agent_state::ReservationAnswer| {
        let offer_id = OfferId::parse(&it.offer_id).ok()?;
        Some((offer_id, if it.refusal.is_empty() { Ok(it.token) } else { Err(it.refusal) }))
    };
    answers.into_iter().filter_map(answer).collect()
}

/// When a whole turn is refused, each of its reservation requests is refused.
fn refused_all(wishes: &[ReservationRequest], status: &Status) -> Answers {
    let reason = grpc::reason_of(status).unwrap_or("REFUSED").to_owned();
    tracing::warn!(%status, "agent-state refused a turn of reservations");
    wishes.iter().map(|wish| (wish.offer_id.clone(), Err(reason.clone()))).collect()
}

#[cfg(test)]
mod tests {
    use std::net::TcpListener;
    use std::sync::Arc;

    use trunkline_model::vocabulary::{AgentId, ContactId, Millis, NodeId, Timestamp};
    use trunkline_runtime_host::lease::ExpiryPolicy;
    use trunkline_runtime_log::{EmbeddedLog, EmbeddedOptions};
    use trunkline_schemas::DESCRIPTOR;

    use super::*;

    const NOW: Timestamp = Timestamp(1_000_000);

    fn effects(clock: &Clock, data: &std::path::Path) -> (Effects, mpsc::Receiver<Input>) {
        let (log, _) = EmbeddedLog::open(EmbeddedOptions::new(data, "test", 1)).unwrap();
        let platform = Platform {
            node_id: NodeId::from_name("a").unwrap(),
            ..Platform::new(Arc::new(log), clock.clone(), IdGenerator::seeded(1), data, DESCRIPTOR)
        };
        let grant = Grant {
            epoch: Epoch(1),
            previous_renewed_at: None,
            tenure: Tenure::new("routing/0", Epoch(1), clock, NOW + Millis(2_000), ExpiryPolicy::Ends),
            client: AgentStateClient::new(&[], IdGenerator::seeded(1)),
        };
        let (answers, answered) = mpsc::channel(8);
        (Effects::new(&platform, Cell(0), &grant, answers), answered)
    }

    fn offer(address: String) -> OfferCommand {
        OfferCommand {
            offer_id: OfferId::from_name("r0-1-1").unwrap(),
            contact_id: ContactId::from_name("one").unwrap(),
            agent_id: AgentId::from_name("anna").unwrap(),
            token: 7,
            visit: 1,
            expires_at: NOW + Millis(15_000),
            node_id: NodeId::from_name("one").unwrap(),
            address,
            device_uri: None,
        }
    }

    #[tokio::test]
    async fn a_question_ends_with_the_lease_and_none_is_put_after_it() {
        let (data, (clock, hand)) = (tempfile::tempdir().unwrap(), Clock::manual(NOW));
        let (mut effects, mut answered) = effects(&clock, data.path());
        // The node listens, but accepts no connection.
        let node = TcpListener::bind("127.0.0.1:0").unwrap();
        node.set_nonblocking(true).unwrap();
        let address = node.local_addr().unwrap().to_string();

        effects.offer(offer(address.clone()), String::new());
        while node.accept().is_err() {
            tokio::task::yield_now().await;
        }
        hand.advance(Millis(2_000));
        effects.nodes.clear();
        effects.offer(offer(address), String::new());
        let all_ended = async { while effects.under_way.join_next().await.is_some() {} };
        tokio::time::timeout(Duration::from_secs(60), all_ended).await.expect("the questions end");
        assert!(answered.try_recv().is_err(), "nothing is answered");
        assert!(node.accept().is_err(), "nobody is called");
    }
}
