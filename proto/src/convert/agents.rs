//! Converts the facts of the agents log.

use trunkline_model::facts::{AgentFact, ForcedPresence, OutageCause, ReleaseOutcome};
use trunkline_model::vocabulary::{Channel, is_sealed};

use super::{DecodeError, WireEnum};
use crate::agents::v1 as wire;

facts! {
    AgentFact as agent_fact, body Agents, schema version 9 by version_of;
    AgentSignedIn { agent_id, session_id, site_id }
    AgentSignedOut { agent_id, session_id, reason }
    AgentBecameReady { agent_id }
    AgentBecameNotReady { agent_id, reason | until as until_ms }
    AgentForced { agent_id, presence, author, reason, not_ready_reason, duration_ms }
    AgentPresenceUnsteady { agent_id, change_count | since as since_ms }
    PauseLimitExceeded { agent_id, reason, limit_ms }
    SessionLost { agent_id, session_id }
    OutageBegan { agent_id, cause | since as since_ms }
    OutageEnded { agent_id, cause }
    ReservationExtended { agent_id, offer_id | expires_at as expires_at_ms }
    ReservationInterrupted { agent_id, offer_id | since as since_ms }
    DeviceRegistered { agent_id, device_id, contact_uri, node_id | expires_at as expires_at_ms }
    DeviceUnregistered { agent_id, device_id, reason }
    AgentReserved {
        agent_id, offer_id, contact_id, company_id, queue_id, token, node_id, routing_epoch, channel
        | expires_at as expires_at_ms
    }
    ReservationAccepted { agent_id, offer_id, contact_id, token }
    ReservationHeld { agent_id, offer_id, contact_id, token, consulting }
    ReservationRetrieved { agent_id, offer_id, contact_id, token }
    ReservationReleased { agent_id, offer_id, contact_id, token, outcome }
    ReservationUnconfirmed { agent_id, offer_id, contact_id, token | resolves_at as resolves_at_ms }
    ReservationTakenOver { agent_id, offer_id, contact_id, token, node_id }
    AgentStoodBy { agent_id, offer_id, campaign_id, company_id, queue_id, token, node_id | expires_at as expires_at_ms }
    StandByRecalled { agent_id, offer_id }
    StandByEnded { agent_id, offer_id, campaign_id, company_id, queue_id, stood_ms, outcome }
    WrapUpStarted { agent_id, offer_id, contact_id, company_id, queue_id, channel; ends_at as ends_at_ms }
    WrapUpExtended { agent_id, offer_id, contact_id | ends_at as ends_at_ms }
    WrapUpEnded { agent_id, offer_id, contact_id, finished_by_agent, wrap_up_code }
    ContactNoted { agent_id, offer_id, contact_id, note }
    ScriptAnswered { agent_id, offer_id, contact_id, company_id, script_id, answers, page, completed }
    InternalCallEnded { agent_id, colleague_id, outgoing, talked_ms }
    LeaseGranted { resource, holder, epoch, address | expires_at as expires_at_ms }
    LeaseLapsed { resource, holder, epoch }
    LeaseReleased { resource, holder, epoch }
}

/// Version 2: wrap-up may have no end; an older reader would take the missing end for the Unix epoch. Version 3: channels; an
/// older reader would take everything for a call. Version 4: agents write notes, and consult others while the caller waits; an
/// older reader would charge for a hold. Version 5: calls between colleagues leave a fact. Version 6: notes are sealed; an
/// older reader would show the ciphertext. Version 7: agents stand by for campaigns. Version 8: outages are facts.
/// Version 9: a pause extends offers.
fn version_of(fact: &AgentFact) -> u32 {
    match fact {
        AgentFact::ReservationExtended { .. } => 9,
        AgentFact::OutageBegan { .. }
        | AgentFact::OutageEnded { .. }
        | AgentFact::ReservationInterrupted { .. } => 8,
        AgentFact::AgentStoodBy { .. }
        | AgentFact::StandByRecalled { .. }
        | AgentFact::StandByEnded { .. } => 7,
        AgentFact::ScriptAnswered { .. } => 7,
        AgentFact::ContactNoted { note, .. } if is_sealed(note) => 6,
        AgentFact::InternalCallEnded { .. } => 5,
        AgentFact::ContactNoted { .. } => 4,
        AgentFact::AgentReserved { channel, .. } | AgentFact::WrapUpStarted { channel, .. }
            if *channel != Channel::Voice =>
        {
            3
        }
        AgentFact::ReservationHeld { consulting: true, .. } => 4,
        AgentFact::WrapUpStarted { ends_at: None, .. } => 2,
        _ => 1,
    }
}

values!(ForcedPresence as wire::ForcedPresence [Ready, NotReady, SignedOut]);
values!(OutageCause as wire::OutageCause [Cluster, Desktop]);
values!(ReleaseOutcome as wire::ReleaseOutcome [
    Completed, Declined, Unanswered, CallerGone, Rescinded, Expired, Failed, MediaLost, SignedOut, SessionLost
]);

/// The number for a `ReleaseReservationRequest`. Its enum has the same numbers as the fact's, by test.
pub fn release_outcome_number(outcome: ReleaseOutcome) -> i32 {
    outcome.to_number()
}

/// How a reservation ended, from the number in a `ReleaseReservationRequest`.
///
/// # Errors
/// When it is zero or not a known outcome.
pub fn release_outcome(number: i32) -> Result<ReleaseOutcome, DecodeError> {
    ReleaseOutcome::from_number(number, "ReleaseReservationRequest.outcome")
}
