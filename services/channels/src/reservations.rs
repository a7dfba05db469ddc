//! The owner's requests to agent-state about reservations.

use std::time::Duration;

use trunkline_agent_state_api::v1 as api;
use trunkline_channels_rules::{Effect, Reservation};
use trunkline_model::facts::{FEATURE_LEVEL_OUTAGES, ReleaseOutcome};
use trunkline_model::vocabulary::{AgentId, ContactId, NodeId};
use trunkline_proto::convert::release_outcome_number;
use trunkline_runtime::grpc::reason_of;
use trunkline_runtime::retry::Backoff;
use trunkline_runtime_host::agent_state_client::undecided;

use crate::port::{Port, PortError};

const BACKOFF: Backoff = Backoff::fixed(Duration::from_millis(500));

/// An agent accepts an offered contact. Returns when the agent has it, or cannot get it.
pub(crate) async fn take(port: Port, agent_id: AgentId, contact_id: ContactId) -> Result<(), PortError> {
    // A task of its own: a client that gives up must not leave the offer half accepted.
    let taking = tokio::spawn(async move {
        let Some(reservation) = port.decide(move |it| it.take(&agent_id, &contact_id)).await? else {
            return Ok(());
        };
        let request = api::AcceptReservationRequest {
            contact_id: String::new(),
            command_id: String::new(),
            agent_id: reservation.agent_id.to_string(),
            offer_id: reservation.offer_id.to_string(),
            token: reservation.token,
            node_id: NodeId::of_channels(port.cell()).to_string(),
            media_epoch: port.epoch().0,
        };
        let client = port.context().agent_state.with_traceparent(port.traceparent());
        // An error counts as a refusal, after which the reservation is released.
        let granted = Box::pin(client.accept_reservation(request)).await.is_ok();
        port.decide(move |it| it.acceptance_decided(&reservation, granted)).await
    });
    taking.await.map_err(|error| PortError::Unavailable(error.to_string()))?
}

/// Carries an effect out in a task of its own.
pub(crate) fn carry_out(port: &Port, effect: Effect) {
    let port = port.clone();
    tokio::spawn(async move {
        match effect {
            Effect::Release(reservation, outcome) => Box::pin(release(&port, &reservation, outcome)).await,
            // If the tenure has ended, the next one asks again.
            Effect::Confirm(reservation, lost_at) => match Box::pin(confirm(&port, &reservation)).await {
                Some(true) if records_outages(&port) => {
                    port.act(move |it| it.resume_conversation(&reservation)).await.ok();
                }
                Some(false) => {
                    let Reservation { contact_id, offer_id, .. } = reservation;
                    let outcome = ReleaseOutcome::MediaLost;
                    port.act(move |it| it.reservation_lost(&contact_id, &offer_id, outcome, lost_at))
                        .await
                        .ok();
                }
                Some(true) | None => {}
            },
        }
    });
}

/// Whether every reader of the contacts log knows the facts of an interruption.
pub(crate) fn records_outages(port: &Port) -> bool {
    port.grant().tenure.feature_level() >= FEATURE_LEVEL_OUTAGES
}

async fn release(port: &Port, reservation: &Reservation, outcome: ReleaseOutcome) {
    let request = api::ReleaseReservationRequest {
        command_id: port.platform().mint.command().to_string(),
        agent_id: reservation.agent_id.to_string(),
        offer_id: reservation.offer_id.to_string(),
        token: reservation.token,
        outcome: release_outcome_number(outcome),
        node_id: NodeId::of_channels(port.cell()).to_string(),
        epoch: port.epoch().0,
        wrap_up_skipped: false,
    };
    let client = &port.context().agent_state;
    let attempt = || client.release_reservation(request.clone());
    if let Err(status) = BACKOFF.retry_until(port.closed(), attempt, undecided).await
        && !undecided(&status)
    {
        tracing::info!(offer_id = %reservation.offer_id, reason = status.message(), "agent-state refused a release");
    }
}

/// Whether the agent keeps the reservation; `None` when that is for the next tenure to ask.
async fn confirm(port: &Port, reservation: &Reservation) -> Option<bool> {
    let node_id = NodeId::of_channels(port.cell()).to_string();
    let request = api::TakeOverReservationRequest {
        command_id: port.platform().mint.command().to_string(),
        agent_id: reservation.agent_id.to_string(),
        offer_id: reservation.offer_id.to_string(),
        token: reservation.token,
        from_node_id: node_id.clone(),
        node_id,
        media_epoch: port.epoch().0,
    };
    let client = &port.context().agent_state;
    let attempt = || client.take_over_reservation(request.clone());
    match BACKOFF.retry_until(port.closed(), attempt, undecided).await {
        Err(status) if undecided(&status) || reason_of(&status) == Some("STALE_EPOCH") => None,
        answer => Some(answer.is_ok()),
    }
}
