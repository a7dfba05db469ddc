//! The visits and conversations in contact rows of store versions 5 and 6.
//!
//! These rows know no consultations, roles or outbound calls. They answer only until the store is rebuilt from the logs.

use prost::Message;
use trunkline_model::contact::{
    AgentRole, AgentSegment, ContactHistory, Origin, QueueEntry, QueueExit, QueueOutcome, QueueSegment,
};
use trunkline_model::facts::FlowOutReason;
use trunkline_model::vocabulary::Timestamp;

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

#[cfg(test)]
mod tests {
    use trunkline_model::vocabulary::Millis;
    use trunkline_reporting_rules::{Figures, Scope, stays_with};

    use super::*;
    use crate::rows::{FolderRow, StoredContact, seal, unseal};

    /// A row as store version 6 wrote it: a call that overflowed, and then went to a colleague in a warm transfer.
    const ROW_V6: &[u8] = b"\
        \x06\xa1\x93\xa9\xd0\x0a\xbf\x02\x0a\x1ectc_01m5c566y5cvxf8p7qmkatwbq3\x10\x11\x1a\x05cmp_a\x22\
        \x0e+4930231255555\x2a\x0d+4930231251032\x12f0dad678dbdb2387@h8\xc1\xb7\xcc\xc2\x954B\x2a\x08\x01\
        \x12\x05cmp_a\x1a\x05que_n\x20\xc1\xb7\xcc\xc2\x954\x28\xf4\xde\xcc\xc2\x9542\x0aoverflowedB4\x08\
        \x02\x12\x05cmp_a\x1a\x05que_a\x20\xf4\xde\xcc\xc2\x954\x28\xc7\xe2\xcc\xc2\x9542\x08answered\x3a\
        \x0aofr_r0-4-1J\x0aofr_r0-4-1J\x0aofr_r0-4-2R\x21\x0a\x0aofr_r0-4-1\x12\x05agt_1\x18\xc7\xe2\xcc\
        \xc2\x954\x20\xb1\xf5\xcc\xc2\x954R\x21\x0a\x0aofr_r0-4-2\x12\x05agt_2\x18\xb1\xf5\xcc\xc2\x954\
        \x20\xf7\x85\xcd\xc2\x954Z\x1a\x08\xf7\x85\xcd\xc2\x954\x12\x09completed\x1a\x06caller\x12+\x0a\
        \x05agt_1\x12\x0aofr_r0-4-1\x18\xa3\x0b\x28\xaf\xf6\xcc\xc2\x9540\xff\x85\xcd\xc2\x9548\xff\x85\
        \xcd\xc2\x954\x12+\x0a\x05agt_2\x12\x0aofr_r0-4-2\x18\x9e\x08\x28\xc6\x86\xcd\xc2\x9540\x96\x96\
        \xcd\xc2\x9548\x96\x96\xcd\xc2\x954\x1a\x04\x08\x01\x18\x01\x1a\x06\x08\x01\x18\x02\x20\x01\x1a\
        \x06\x08\x01\x18\x03\x20\x02\x1a\x06\x08\x01\x18\x04\x20\x03\x1a\x06\x08\x01\x18\x05\x20\x04\x1a\
        \x06\x08\x01\x18\x06\x20\x05\x1a\x06\x08\x01\x18\x07\x20\x06\x1a\x06\x08\x01\x18\x08\x20\x07\x1a\
        \x06\x08\x01\x18\x09\x20\x08\x1a\x06\x08\x01\x18\x0a\x20\x09\x1a\x06\x08\x01\x18\x0b\x20\x0a\x1a\
        \x06\x08\x01\x18\x0c\x20\x0b\x1a\x06\x08\x02\x18\x02\x20\x01\x1a\x06\x08\x02\x18\x03\x20\x02\x1a\
        \x06\x08\x02\x18\x04\x20\x03\x1a\x06\x08\x02\x18\x05\x20\x04\x1a\x06\x08\x02\x18\x06\x20\x05\x1a\
        \x06\x08\x02\x18\x07\x20\x06\x1a\x06\x08\x03\x18\x0b\x20\x0a\x1a\x06\x08\x03\x18\x0c\x20\x0b\x1a\
        \x06\x08\x03\x18\x0d\x20\x0c\x1a\x06\x08\x03\x18\x0e\x20\x0d\x1a\x06\x08\x03\x18\x0f\x20\x0e\x1a\
        \x06\x08\x03\x18\x10\x20\x0f\x1a\x06\x08\x03\x18\x11\x20\x10\x1a\x06\x08\x03\x18\x12\x20\x11\x1a\
        \x06\x08\x03\x18\x13\x20\x12\x1a\x06\x08\x03\x18\x14\x20\x13\x1a\x06\x08\x03\x18\x15\x20\x14\x1a\
        \x06\x08\x03\x18\x16\x20\x15\x1a\x04\x08\x04\x18\x02\x1a\x06\x08\x04\x18\x03\x20\x02";

    #[test]
    fn a_row_of_version_6_has_both_queues_and_both_agents_and_can_be_written_again() {
        let folder = unseal::<FolderRow>(ROW_V6).and_then(StoredContact::try_from).unwrap();
        let record = folder.record.as_ref().unwrap();
        let mut figures = Figures::default();
        figures.add_contact(&stays_with(record, &folder.work, Timestamp(0)), Scope::COMPANY);
        assert_eq!((figures.visits.entered, figures.answered_wait_ms), (1, Millis(5_510)));
        assert_eq!((folder.work.talked_ms(), figures.work.wrap_up_ms), (Millis(4_528), Millis(4_000)));
        let again = unseal::<FolderRow>(&seal(&FolderRow::from(&folder))).and_then(StoredContact::try_from);
        assert_eq!(again.unwrap(), folder);
    }
}
