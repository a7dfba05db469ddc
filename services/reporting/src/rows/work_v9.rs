//! Sessions and work in rows of store versions 5 to 9.
//!
//! These rows have sums, and no slices. What is made of them answers only until the store is rebuilt from the logs: it has the
//! sums of then, and lacks the work that went on at the upgrade.

use prost::Message;
use trunkline_model::contact::AgentSegment;
use trunkline_model::facts::{AgentFact, Meta, Outcome, Recorded};
use trunkline_model::vocabulary::{AgentId, Cell, Epoch, EventId, Millis, QueueId, Timestamp};
use trunkline_reporting_rules::{Annotations, ContactRecord, ContactWork, OfferWork};
use trunkline_work::{AgentState, WorkActivity, WorkFold, WorkSlice};

use super::RowError;
use super::work::{AnswersRow, NoteRow, annotations};

#[derive(Clone, PartialEq, Message)]
pub(super) struct SessionRow {
    #[prost(string, tag = "1")]
    session_id: String,
    #[prost(int64, tag = "3")]
    booked_until: i64,
    /// Absent when ready.
    #[prost(string, optional, tag = "4")]
    not_ready_reason: Option<String>,
}

/// An agent's work under one offer.
#[derive(Clone, PartialEq, Message)]
pub(super) struct HandlingRow {
    #[prost(string, tag = "1")]
    agent_id: String,
    #[prost(string, tag = "2")]
    offer_id: String,
    #[prost(int64, tag = "3")]
    hold_ms: i64,
    #[prost(int64, optional, tag = "5")]
    wrap_up_started_at: Option<i64>,
    #[prost(int64, optional, tag = "6")]
    wrap_up_ended_at: Option<i64>,
    #[prost(int64, optional, tag = "7")]
    over_at: Option<i64>,
    #[prost(int64, optional, tag = "8")]
    accepted_at: Option<i64>,
    #[prost(string, tag = "11")]
    wrap_up_code: String,
    #[prost(message, repeated, tag = "12")]
    notes: Vec<NoteRow>,
    #[prost(message, repeated, tag = "280")]
    answers: Vec<AnswersRow>,
}

/// The state of an agent that signed in, and chose the row's presence, when the row's timesheet ends.
pub(super) fn agent_state(
    agent_id: &AgentId,
    sequence: u64,
    session: Option<SessionRow>,
) -> Result<AgentState, RowError> {
    let at = Timestamp(session.as_ref().map_or(0, |it| it.booked_until));
    let mut facts = Vec::new();
    if let Some(session) = &session {
        let (agent_id, session_id) = (agent_id.clone(), session.session_id.parse()?);
        facts.push(AgentFact::AgentSignedIn { agent_id, session_id, site_id: None });
    }
    // Outside a session this sets only the sequence.
    facts.push(match session.and_then(|it| it.not_ready_reason) {
        Some(reason) => AgentFact::AgentBecameNotReady { agent_id: agent_id.clone(), reason, until: None },
        None => AgentFact::AgentBecameReady { agent_id: agent_id.clone() },
    });
    let event_id = EventId::from_name("upgrade")?;
    let recorded = |(fact, sequence)| {
        let meta = Meta {
            event_id: event_id.clone(),
            cell: Cell(0),
            stream: agent_id.to_string(),
            sequence,
            occurred_at: at,
            recorded_at: at,
            correlation_id: None,
            causation_id: None,
            traceparent: String::new(),
        };
        Recorded { meta, fact }
    };
    let first = (sequence + 1).saturating_sub(facts.len() as u64).max(1);
    let facts = facts.into_iter().zip(first..=sequence).map(recorded).collect();
    let mut fold = WorkFold::default();
    fold.fold_agents(&Outcome { epoch: Epoch(0), consumed: Vec::new(), facts });
    Ok(fold.agents().get(agent_id).cloned().unwrap_or_default())
}

/// The work of a contact whose agents only talked.
pub fn talk_only(record: &ContactRecord) -> ContactWork {
    let offer = |it: &AgentSegment| {
        let offer = of_segment(record, it, &HandlingRow::default())?;
        Some(((it.agent_id.clone(), it.offer_id.clone()), offer))
    };
    ContactWork { offers: record.history.agents.iter().filter_map(offer).collect(), ..ContactWork::default() }
}

pub(super) fn contact_work(
    record: Option<&ContactRecord>,
    rows: Vec<HandlingRow>,
) -> Result<ContactWork, RowError> {
    let mut work = record.map(talk_only).unwrap_or_default();
    for row in rows {
        let (agent_id, offer_id) = (row.agent_id.parse()?, row.offer_id.parse()?);
        let offer = record.and_then(|record| match record.history.agent_segment(&offer_id) {
            Some(segment) => of_segment(record, segment, &row),
            None => row.over_at.and(record.last_queue()).map(|queue_id| unconnected(queue_id, &row)),
        });
        let (key, annotations) = ((agent_id, offer_id), annotations(row.notes, row.answers)?);
        work.offers.extend(offer.map(|it| (key.clone(), it)));
        work.annotations.extend((annotations != Annotations::default()).then_some((key, annotations)));
    }
    Ok(work)
}

/// The row does not say when the holds were, so they come first. `None` while the agent is on the line.
fn of_segment(record: &ContactRecord, segment: &AgentSegment, row: &HandlingRow) -> Option<OfferWork> {
    let (began_at, left_at) = (segment.began_at, segment.ended_at?);
    let joined_at = segment.joined_at.unwrap_or(left_at);
    let held_until = (began_at + Millis(row.hold_ms)).max(joined_at).min(left_at);
    let mut offer = unconnected(&record.history.visit(segment.visit)?.queue_id, row);
    let wrap_up = std::mem::take(&mut offer.slices);
    let on_line = [
        WorkSlice::new(WorkActivity::Consult, began_at, joined_at),
        WorkSlice::new(WorkActivity::Hold, joined_at, held_until),
        WorkSlice::new(WorkActivity::Talk, held_until, left_at),
    ];
    on_line.into_iter().chain(wrap_up).for_each(|it| it.append_to(&mut offer.slices));
    Some(OfferWork {
        accepted_at: offer.accepted_at.or(Some(began_at)),
        joined_at: segment.joined_at,
        left_at: Some(left_at),
        ended_at: offer.ended_at.or(Some(left_at)),
        ..offer
    })
}

fn unconnected(queue_id: &QueueId, row: &HandlingRow) -> OfferWork {
    let wrap_up = row.wrap_up_started_at.zip(row.wrap_up_ended_at);
    let wrap_up =
        wrap_up.map(|(from, to)| WorkSlice::new(WorkActivity::WrapUp, Timestamp(from), Timestamp(to)));
    OfferWork {
        queue_id: queue_id.clone(),
        session_id: None,
        slices: wrap_up.into_iter().collect(),
        accepted_at: row.accepted_at.map(Timestamp),
        joined_at: None,
        left_at: None,
        ended_at: row.over_at.map(Timestamp),
        wrap_up_code: row.wrap_up_code.clone(),
    }
}

#[cfg(test)]
mod tests {
    use trunkline_model::samples::id;
    use trunkline_work::Presence;

    use super::*;

    #[test]
    fn an_agent_keeps_presence_and_sequence_until_the_rebuild() {
        let state = |sequence, reason: Option<Option<&str>>| {
            let session = reason.map(|reason| SessionRow {
                session_id: "ses_1".to_owned(),
                booked_until: 5,
                not_ready_reason: reason.map(str::to_owned),
            });
            let state = agent_state(&id("agt_anna"), sequence, session).unwrap();
            (state.sequence(), state.presence().cloned())
        };
        assert_eq!(state(9, None), (9, None));
        assert_eq!(state(9, Some(None)), (9, Some(Presence::Ready)));
        assert_eq!(state(9, Some(Some("lunch"))), (9, Some(Presence::NotReady("lunch".to_owned()))));
        assert_eq!(state(1, Some(Some("signed in"))), (1, Some(Presence::NotReady("signed in".to_owned()))));
    }
}
