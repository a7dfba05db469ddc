//! Media's requests and reports to agent-state about an agent's reservation.
//!
//! Media tells agent-state one thing at a time about a reservation, and repeats it until agent-state has decided.
//! Otherwise a hold could arrive after its end, and the agent would stay on hold for the rest of the call.

use std::time::Duration;

use tokio::sync::{mpsc, watch};
use tonic::Status;
use tracing::info;
use trunkline_model::facts::ReleaseOutcome;
use trunkline_model::vocabulary::{AgentId, Epoch, NodeId, OfferId};
use trunkline_proto::agent_state::v1 as api;
use trunkline_runtime::agent_state_client::{AgentStateClient, undecided};
use trunkline_runtime::grpc::reason_of;
use trunkline_runtime::id_generator::IdGenerator;

use crate::call::message::CallMessage;
use crate::node::Node;

/// The reason of agent-state's refusal when the lease was lost.
const STALE_EPOCH: &str = "STALE_EPOCH";
/// The pause between two attempts.
const PAUSE: Duration = Duration::from_millis(500);

/// A reservation, as agent-state knows it.
#[derive(Debug, Clone)]
pub(crate) struct Reservation {
    pub offer_id: OfferId,
    pub agent_id: AgentId,
    /// The reservation's fencing token.
    pub token: u64,
    /// The epoch of this node's lease.
    pub epoch: watch::Receiver<Epoch>,
}

/// The state of a reservation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ReservationState {
    /// The agent talks to the caller, or has the digital contact.
    Connected,
    /// One party holds the other.
    OnHold,
    /// The agent talks to another person while the caller waits.
    Consulting,
    /// The reservation has ended.
    Over(ReleaseOutcome),
}

/// The state of a reservation, and the trace that it belongs to. When the state changes several times during an
/// attempt, agent-state is told only the latest.
pub(crate) type ReservationUpdate = (ReservationState, String);

impl Node {
    /// Asks agent-state to accept the reservation, and tells the contact the answer. An error counts as a refusal,
    /// after which the contact releases the reservation.
    pub fn accept(
        &self,
        reservation: Reservation,
        traceparent: &str,
        contact: mpsc::Sender<CallMessage>,
    ) -> impl Future<Output = ()> + Send + 'static {
        let client = self.agent_state.with_traceparent(traceparent);
        let Reservation { offer_id, agent_id, token, epoch } = reservation;
        let request = api::AcceptReservationRequest {
            command_id: String::new(),
            agent_id: agent_id.to_string(),
            offer_id: offer_id.to_string(),
            token,
            node_id: self.platform.node_id.to_string(),
            media_epoch: epoch.borrow().0,
        };
        async move {
            let answer = client.accept_reservation(request).await;
            if let Err(status) = &answer {
                info!(%offer_id, reason = status.message(), "agent-state did not accept an agent's answer");
            }
            let _ = contact.send(CallMessage::Accept { offer_id, granted: answer.is_ok() }).await;
        }
    }

    /// Tells agent-state the state of an accepted reservation: first `word`, then what the returned channel is sent.
    /// Ends with the reservation, or when the channel closes. The reservation of a lost node, `from`, is taken over before.
    pub fn report(
        &self,
        reservation: Reservation,
        word: ReservationUpdate,
        from: Option<NodeId>,
    ) -> watch::Sender<ReservationUpdate> {
        let (words, mut heard) = watch::channel(word);
        let (client, mint) = (self.agent_state.clone(), self.platform.mint.clone());
        let own = self.platform.node_id.clone();
        tokio::spawn(async move {
            if let Some(from) = from {
                keep(&client, &mint, reservation.clone(), &from, &own).await;
            }
            let node_id = own.to_string();
            let Reservation { offer_id, agent_id, token, mut epoch } = reservation;
            // The first update is always sent: agent-state accepts a colleague or a supervisor as consulting, and a lost
            // node may have left any state. Agent-state ignores a state that it already has.
            let mut told = None;
            loop {
                let (standing, traceparent) = heard.borrow_and_update().clone();
                let client = client.with_traceparent(&traceparent);
                if let ReservationState::Over(outcome) = standing {
                    let request = |command_id, epoch: Epoch| api::ReleaseReservationRequest {
                        command_id,
                        agent_id: agent_id.to_string(),
                        offer_id: offer_id.to_string(),
                        token,
                        outcome: api::ReservationOutcome::from(outcome).into(),
                        node_id: node_id.clone(),
                        epoch: epoch.0,
                    };
                    let attempt = |command_id, epoch| client.release_reservation(request(command_id, epoch));
                    return insist("release", &offer_id, &mint, &mut epoch, attempt).await;
                }
                if told != Some(standing) {
                    let request = |command_id, epoch: Epoch| api::HoldReservationRequest {
                        command_id,
                        agent_id: agent_id.to_string(),
                        offer_id: offer_id.to_string(),
                        token,
                        on_hold: standing != ReservationState::Connected,
                        consulting: standing == ReservationState::Consulting,
                        node_id: node_id.clone(),
                        media_epoch: epoch.0,
                    };
                    let attempt = |command_id, epoch| client.hold_reservation(request(command_id, epoch));
                    insist("hold", &offer_id, &mint, &mut epoch, attempt).await;
                    told = Some(standing);
                }
                if heard.changed().await.is_err() {
                    return;
                }
            }
        });
        words
    }

    /// Tells agent-state that a reservation has ended.
    pub fn release(&self, reservation: Reservation, outcome: ReleaseOutcome, traceparent: String) {
        drop(self.report(reservation, (ReservationState::Over(outcome), traceparent), None));
    }

    /// Keeps an agent that is reserved for a live contact, when this node has another lease than before. If agent-state has
    /// released the agent meanwhile, the conversation goes on without the reservation.
    pub async fn take_over(&self, reservation: Reservation) {
        let own = &self.platform.node_id;
        keep(&self.agent_state, &self.platform.mint, reservation, own, own).await;
    }
}

/// Takes over the reservation that `from` had. If agent-state has released the agent meanwhile, nothing changes.
async fn keep(
    client: &AgentStateClient,
    mint: &IdGenerator,
    reservation: Reservation,
    from: &NodeId,
    own: &NodeId,
) {
    let Reservation { offer_id, agent_id, token, mut epoch } = reservation;
    let request = |command_id, epoch: Epoch| api::TakeOverReservationRequest {
        command_id,
        agent_id: agent_id.to_string(),
        offer_id: offer_id.to_string(),
        token,
        from_node_id: from.to_string(),
        node_id: own.to_string(),
        media_epoch: epoch.0,
    };
    let attempt = |command_id, epoch| client.take_over_reservation(request(command_id, epoch));
    insist("take over", &offer_id, mint, &mut epoch, attempt).await;
}

/// Repeats one request, with the same command id, until agent-state has decided about it. A request under a lease that was
/// lost is decided when this node has another one.
async fn insist<A, F>(
    what: &'static str,
    offer_id: &OfferId,
    mint: &IdGenerator,
    epoch: &mut watch::Receiver<Epoch>,
    attempt: impl Fn(String, Epoch) -> F,
) where
    F: Future<Output = Result<A, Status>>,
{
    let mut command_id = mint.command().to_string();
    loop {
        let current = *epoch.borrow_and_update();
        match attempt(command_id.clone(), current).await {
            Ok(_) => return,
            Err(status) if undecided(&status) => tokio::time::sleep(PAUSE).await,
            Err(status) => {
                if reason_of(&status) == Some(STALE_EPOCH) && epoch.changed().await.is_ok() {
                    command_id = mint.command().to_string();
                    continue;
                }
                info!(what, %offer_id, reason = status.message(), "agent-state refused a report about a reservation");
                return;
            }
        }
    }
}
