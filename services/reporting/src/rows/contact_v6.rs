//! The visits and conversations in contact rows of store versions 5 and 6.
//!
//! These rows know no consultations, roles or outbound calls. They answer only until the store is rebuilt from the logs.

use prost::Message;
use trunkline_domain::contact::{
    AgentRole, AgentSegment, ContactHistory, Origin, QueueEntry, QueueExit, QueueOutcome, QueueSegment,
};
use trunkline_domain::facts::FlowOutReason;
use trunkline_domain::vocabulary::Timestamp;

use super::RowError;

#[derive(Clone, PartialEq, Message)]
pub(super) struct VisitRow {
    #[prost(uint32, tag = "1")]
    number: u32,
    #[prost(string, tag = "2")]
    company_id: String,
    #[prost(string, tag = "3")]
    queue_id: String,
    #[prost(int64, tag = "4")]
    entered_at: i64,
    #[prost(int64, optional, tag = "5")]
    ended_at: Option<i64>,
    /// `answered`, `abandoned`, or the word of a flow-out reason.
    #[prost(string, tag = "6")]
    outcome: String,
    #[prost(string, tag = "7")]
    offer_id: String,
    #[prost(bool, tag = "8")]
    called_back: bool,
}

#[derive(Clone, PartialEq, Message)]
pub(super) struct ConversationRow {
    #[prost(string, tag = "1")]
    offer_id: String,
    #[prost(string, tag = "2")]
    agent_id: String,
    #[prost(int64, tag = "3")]
    connected_at: i64,
    #[prost(int64, optional, tag = "4")]
    disconnected_at: Option<i64>,
}

/// The most likely entry of a visit. `answered_before` is about the visit before it; `None` for the first.
pub fn entry_v6(called_back: bool, answered_before: Option<bool>) -> QueueEntry {
    match answered_before {
        Some(true) => QueueEntry::Transfer,
        _ if called_back => QueueEntry::Callback,
        Some(false) => QueueEntry::Overflow,
        None => QueueEntry::First,
    }
}

pub(super) fn history(
    called_back: bool,
    visits: &[VisitRow],
    conversations: &[ConversationRow],
) -> Result<ContactHistory, RowError> {
    let origin = if called_back { Origin::Callback } else { Origin::Inbound };
    let mut history = ContactHistory { origin, ..ContactHistory::default() };
    let mut answered_before = None;
    for row in visits {
        let exit =
            row.ended_at.map(|at| outcome(row).map(|outcome| QueueExit { at: Timestamp(at), outcome }));
        history.queues.push(QueueSegment {
            visit: row.number,
            company_id: row.company_id.parse()?,
            queue_id: row.queue_id.parse()?,
            entry: entry_v6(row.called_back, answered_before),
            entered_at: Timestamp(row.entered_at),
            exit: exit.transpose()?,
        });
        answered_before = Some(row.outcome == "answered");
    }
    for row in conversations {
        let answered = visits.iter().find(|visit| visit.offer_id == row.offer_id);
        let visit = answered.or_else(|| visits.iter().rfind(|visit| visit.entered_at <= row.connected_at));
        history.agents.push(AgentSegment {
            offer_id: row.offer_id.parse()?,
            agent_id: row.agent_id.parse()?,
            visit: visit.map_or(0, |it| it.number),
            role: match answered {
                _ if history.agents.is_empty() => AgentRole::FirstHandler,
                Some(_) => AgentRole::BlindTransfer,
                None => AgentRole::WarmTransfer,
            },
            began_at: Timestamp(row.connected_at),
            joined_at: Some(Timestamp(row.connected_at)),
            ended_at: row.disconnected_at.map(Timestamp),
            transferred: false,
        });
    }
    Ok(history)
}

fn outcome(row: &VisitRow) -> Result<QueueOutcome, RowError> {
    match row.outcome.as_str() {
        "answered" => Ok(QueueOutcome::Answered(row.offer_id.parse()?)),
        "abandoned" => Ok(QueueOutcome::Abandoned),
        word => {
            let reason = FlowOutReason::ALL.into_iter().find(|it| it.as_str() == word);
            reason.map(QueueOutcome::FlowedOut).ok_or(RowError::Field("outcome"))
        }
    }
}
