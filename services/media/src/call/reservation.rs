//! Media's requests and reports to agent-state about an agent's reservation.
//!
//! Media sends agent-state one update at a time about a reservation, and repeats it until agent-state has decided. Otherwise a
//! hold could arrive after its end, and the agent would stay on hold for the rest of the call.

use std::collections::BTreeMap;
use std::time::Duration;

use tokio::sync::watch;
use tonic::Status;
use tracing::info;
use trunkline_agent_state_api::v1 as api;
use trunkline_model::facts::ReleaseOutcome;
use trunkline_model::vocabulary::{AgentId, ContactId, Epoch, NodeId, OfferId};
use trunkline_proto::convert::release_outcome_number;
use trunkline_runtime::grpc::reason_of;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::retry::Backoff;
use trunkline_runtime_host::agent_state_client::{AgentStateClient, undecided};

use crate::node::Node;
use crate::node::inbox::{CallMessage, Inbox};

/// The reason of agent-state's refusal when the lease was lost.
const STALE_EPOCH: &str = "STALE_EPOCH";
const BACKOFF: Backoff = Backoff::fixed(Duration::from_millis(500));

/// A reservation as agent-state knows it: the offer, the agent and the fencing token.
pub(crate) type Reservation = (OfferId, AgentId, u64);

/// The reservation of a call that a failed node had.
pub(crate) struct InheritedReservation {
    pub reservation: Reservation,
    pub from: NodeId,
    /// Whether one party holds the other.
    pub on_hold: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ReservationState {
    /// The agent talks to the caller.
    Connected,
    OnHold,
    /// The agent talks to the consulted party while the caller waits.
    Consulting,
    Over {
        outcome: ReleaseOutcome,
        wrap_up_skipped: bool,
    },
}

impl ReservationState {
    pub const fn over(outcome: ReleaseOutcome) -> Self {
        Self::Over { outcome, wrap_up_skipped: false }
    }
}

/// The state of a reservation, and the trace that it belongs to. When the state changes several times during an
/// attempt, agent-state is told only the latest.
type ReservationUpdate = (ReservationState, String);

/// Talks to agent-state about the reservations of one contact, under this node's lease.
pub(crate) struct Reservations {
    client: AgentStateClient,
    mint: IdGenerator,
    node_id: NodeId,
    epoch: watch::Receiver<Epoch>,
    /// The accepted reservations that were reported to agent-state, with the channel for further changes.
    reported: BTreeMap<OfferId, watch::Sender<ReservationUpdate>>,
}

impl Reservations {
    pub fn new(node: &Node, epoch: watch::Receiver<Epoch>) -> Self {
        let (client, mint, node_id) =
            (node.agent_state.clone(), node.platform.mint.clone(), node.platform.node_id.clone());
        Self { client, mint, node_id, epoch, reported: BTreeMap::new() }
    }

    /// Asks agent-state to accept the reservation, and tells the contact the answer. It asks again while `leased`. An error
    /// counts as a refusal, after which the contact releases the reservation. `lead` is the contact, if the reservation is a stand-by.
    pub fn accept(
        &self,
        (offer_id, agent_id, token): Reservation,
        lead: Option<&ContactId>,
        leased: impl Fn() -> bool + Send + 'static,
        traceparent: &str,
        contact: Inbox,
    ) {
        let client = self.client.with_traceparent(traceparent);
        let request = api::AcceptReservationRequest {
            contact_id: lead.map(ToString::to_string).unwrap_or_default(),
            command_id: self.mint.command().to_string(),
            agent_id: agent_id.to_string(),
            offer_id: offer_id.to_string(),
            token,
            node_id: self.node_id.to_string(),
            media_epoch: self.epoch.borrow().0,
        };
        tokio::spawn(async move {
            let attempt = || client.accept_reservation(request.clone());
            let answer = BACKOFF.retry(attempt, move |status| undecided(status) && leased()).await;
            if let Err(status) = &answer {
                info!(%offer_id, reason = status.message(), "agent-state did not accept an agent's answer");
            }
            let _ = contact.send(CallMessage::Accept { offer_id, granted: answer.is_ok() }).await;
        });
    }

    /// Reports the state of a reservation to agent-state, after all earlier reports about it.
    pub fn report(&mut self, reservation: Reservation, state: ReservationState, traceparent: String) {
        let offer_id = reservation.0.clone();
        let updates = match self.reported.remove(&offer_id) {
            Some(updates) => {
                updates.send_replace((state, traceparent));
                updates
            }
            None => self.spawn_reporter(reservation, (state, traceparent), None),
        };
        if !matches!(state, ReservationState::Over { .. }) {
            self.reported.insert(offer_id, updates);
        }
    }

    /// Takes over the reservation of a failed node, and reports its state.
    pub fn inherit(
        &mut self,
        InheritedReservation { reservation, from, on_hold }: InheritedReservation,
        traceparent: String,
    ) {
        let state = if on_hold { ReservationState::OnHold } else { ReservationState::Connected };
        let offer_id = reservation.0.clone();
        let updates = self.spawn_reporter(reservation, (state, traceparent), Some(from));
        self.reported.insert(offer_id, updates);
    }

    /// Reports `first`, then what the returned channel is sent. Ends with the reservation, or when the channel closes.
    fn spawn_reporter(
        &self,
        reservation: Reservation,
        first: ReservationUpdate,
        from: Option<NodeId>,
    ) -> watch::Sender<ReservationUpdate> {
        let (updates, mut latest) = watch::channel(first);
        let (client, mint) = (self.client.clone(), self.mint.clone());
        let (own, mut epoch) = (self.node_id.clone(), self.epoch.clone());
        tokio::spawn(async move {
            if let Some(from) = from {
                take_over(&client, &mint, reservation.clone(), epoch.clone(), &from, &own).await;
            }
            let node_id = own.to_string();
            let (offer_id, agent_id, token) = reservation;
            // The first update is always sent: agent-state accepts a colleague or a supervisor as consulting, and a lost
            // node may have left any state. Agent-state ignores a state that it already has.
            let mut reported = None;
            loop {
                let (state, traceparent) = latest.borrow_and_update().clone();
                let client = client.with_traceparent(&traceparent);
                if let ReservationState::Over { outcome, wrap_up_skipped } = state {
                    let request = |command_id, epoch: Epoch| api::ReleaseReservationRequest {
                        command_id,
                        agent_id: agent_id.to_string(),
                        offer_id: offer_id.to_string(),
                        token,
                        outcome: release_outcome_number(outcome),
                        node_id: node_id.clone(),
                        epoch: epoch.0,
                        wrap_up_skipped,
                    };
                    let attempt = |command_id, epoch| client.release_reservation(request(command_id, epoch));
                    return retry("release", &offer_id, &mint, &mut epoch, attempt).await;
                }
                if reported != Some(state) {
                    let request = |command_id, epoch: Epoch| api::HoldReservationRequest {
                        command_id,
                        agent_id: agent_id.to_string(),
                        offer_id: offer_id.to_string(),
                        token,
                        on_hold: state != ReservationState::Connected,
                        consulting: state == ReservationState::Consulting,
                        node_id: node_id.clone(),
                        media_epoch: epoch.0,
                    };
                    let attempt = |command_id, epoch| client.hold_reservation(request(command_id, epoch));
                    retry("hold", &offer_id, &mint, &mut epoch, attempt).await;
                    reported = Some(state);
                }
                if latest.changed().await.is_err() {
                    return;
                }
            }
        });
        updates
    }

    /// Keeps an agent that is reserved for a live contact, when this node has another lease than before. If agent-state has
    /// released the agent meanwhile, the conversation goes on without the reservation.
    pub async fn keep(&self, reservation: Reservation) {
        take_over(&self.client, &self.mint, reservation, self.epoch.clone(), &self.node_id, &self.node_id)
            .await;
    }
}

/// Takes over the reservation that `from` had. If agent-state has released the agent meanwhile, nothing changes.
async fn take_over(
    client: &AgentStateClient,
    mint: &IdGenerator,
    (offer_id, agent_id, token): Reservation,
    mut epoch: watch::Receiver<Epoch>,
    from: &NodeId,
    own: &NodeId,
) {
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
    retry("take over", &offer_id, mint, &mut epoch, attempt).await;
}

/// Repeats one request, with the same command id, until agent-state has decided about it. A request under a lease that was
/// lost is decided when this node has another one.
async fn retry<A, F>(
    what: &'static str,
    offer_id: &OfferId,
    mint: &IdGenerator,
    epoch: &mut watch::Receiver<Epoch>,
    attempt: impl Fn(String, Epoch) -> F,
) where
    F: Future<Output = Result<A, Status>>,
{
    loop {
        let command_id = mint.command().to_string();
        let repeated = || attempt(command_id.clone(), *epoch.borrow_and_update());
        let Err(status) = BACKOFF.retry(repeated, undecided).await else { return };
        if reason_of(&status) != Some(STALE_EPOCH) || epoch.changed().await.is_err() {
            return info!(what, %offer_id, reason = status.message(), "agent-state refused a report about a reservation");
        }
    }
}
