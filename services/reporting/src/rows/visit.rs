//! A contact's visits as one process sends them to another. Unlike the column of visits, it can hold work that goes on.

use prost::Message;
use trunkline_model::contact::QueueEntry;
use trunkline_model::facts::{CompletionResult, FlowOutReason};
use trunkline_model::vocabulary::{AgentId, Channel, Millis, ResponseKind, Timestamp};
use trunkline_reporting_rules::{CountedVisit, Measured, ResponseTime, VisitExit, WorkTotals};

use super::RowError;

/// The ways to leave a queue, by their numbers.
pub const LEAVINGS: [VisitExit; 5] = [
    VisitExit::Waiting,
    VisitExit::Answered,
    VisitExit::Abandoned,
    VisitExit::CalledBack,
    VisitExit::FlowedOut,
];

#[derive(Clone, PartialEq, Message)]
pub struct VisitsRow {
    #[prost(message, repeated, tag = "1")]
    visits: Vec<VisitRow>,
}

#[derive(Clone, PartialEq, Message)]
struct VisitRow {
    #[prost(string, tag = "1")]
    company_id: String,
    #[prost(string, tag = "2")]
    queue_id: String,
    #[prost(string, optional, tag = "3")]
    agent_id: Option<String>,
    /// Entered, left and ended; talk, hold and wrap-up.
    #[prost(int64, repeated, tag = "4")]
    times: Vec<i64>,
    /// The positions in [`LEAVINGS`], [`QueueEntry::ALL`] and [`Channel::ALL`].
    #[prost(uint32, repeated, tag = "5")]
    kinds: Vec<u32>,
    #[prost(string, tag = "6")]
    reason: String,
    #[prost(bool, tag = "7")]
    in_progress: bool,
    #[prost(message, repeated, tag = "8")]
    work: Vec<VisitWorkRow>,
    #[prost(message, repeated, tag = "9")]
    responses: Vec<ResponseRow>,
}

#[derive(Clone, PartialEq, Message)]
struct VisitWorkRow {
    #[prost(string, tag = "1")]
    agent_id: String,
    #[prost(int64, repeated, tag = "2")]
    durations: Vec<i64>,
    #[prost(uint64, repeated, tag = "3")]
    counts: Vec<u64>,
}

#[derive(Clone, PartialEq, Message)]
struct ResponseRow {
    #[prost(uint32, tag = "1")]
    kind: u32,
    #[prost(int64, tag = "2")]
    from: i64,
    #[prost(int64, tag = "3")]
    to: i64,
    #[prost(bool, tag = "4")]
    answered: bool,
    #[prost(uint32, optional, tag = "5")]
    closed: Option<u32>,
    #[prost(string, optional, tag = "6")]
    agent_id: Option<String>,
}

impl VisitsRow {
    /// Leaves out the thresholds, which the reader sets.
    pub fn new(visits: &[CountedVisit]) -> Self {
        Self { visits: visits.iter().map(visit_row).collect() }
    }

    pub fn into_visits(self) -> Result<Vec<CountedVisit>, RowError> {
        self.visits.into_iter().map(visit).collect()
    }
}

fn visit_row(visit: &CountedVisit) -> VisitRow {
    let work = visit.work.iter().map(|(agent_id, it)| VisitWorkRow {
        agent_id: agent_id.to_string(),
        durations: [it.talk_ms, it.hold_ms, it.consult_ms, it.dialling_ms, it.wrap_up_ms, it.outage_ms]
            .map(|it| it.0)
            .to_vec(),
        counts: vec![
            it.handled_count,
            it.transferred_count,
            it.consulted_count,
            it.held_count,
            it.unfinished_count,
        ],
    });
    let responses = visit.measured.responses.iter().map(|it| ResponseRow {
        kind: number(&ResponseKind::ALL, &it.kind),
        from: it.from.0,
        to: it.to.0,
        answered: it.answered,
        closed: it.closed.map(|it| number(&CompletionResult::ALL, &it)),
        agent_id: it.agent_id.as_ref().map(ToString::to_string),
    });
    let it = &visit.measured;
    VisitRow {
        company_id: visit.company_id.to_string(),
        queue_id: it.queue_id.to_string(),
        agent_id: it.agent_id.as_ref().map(ToString::to_string),
        times: vec![
            it.entered_at.0,
            it.left_at.0,
            it.ended_at.0,
            it.talk_ms.0,
            it.hold_ms.0,
            it.wrap_up_ms.0,
        ],
        kinds: vec![
            number(&LEAVINGS, &it.leaving),
            number(&QueueEntry::ALL, &visit.entry),
            number(&Channel::ALL, &it.channel),
        ],
        reason: visit.reason.map_or("", FlowOutReason::as_str).to_owned(),
        in_progress: it.in_progress,
        work: work.collect(),
        responses: responses.collect(),
    }
}

fn visit(row: VisitRow) -> Result<CountedVisit, RowError> {
    let ([entered, left, ended, talk, hold, wrap_up], [leaving, entry, channel]) =
        (first(&row.times)?, first(&row.kinds)?);
    let measured = Measured {
        queue_id: row.queue_id.parse()?,
        entered_at: Timestamp(entered),
        left_at: Timestamp(left),
        ended_at: Timestamp(ended),
        leaving: numbered(&LEAVINGS, leaving)?,
        agent_id: row.agent_id.map(|it| it.parse()).transpose()?,
        talk_ms: Millis(talk),
        hold_ms: Millis(hold),
        wrap_up_ms: Millis(wrap_up),
        threshold_ms: Millis::ZERO,
        in_progress: row.in_progress,
        channel: numbered(&Channel::ALL, channel)?,
        responses: row.responses.into_iter().map(response).collect::<Result<_, _>>()?,
    };
    Ok(CountedVisit {
        company_id: row.company_id.parse()?,
        measured,
        reason: FlowOutReason::ALL.into_iter().find(|it| it.as_str() == row.reason),
        entry: numbered(&QueueEntry::ALL, entry)?,
        work: row.work.iter().map(work).collect::<Result<_, _>>()?,
    })
}

fn work(row: &VisitWorkRow) -> Result<(AgentId, WorkTotals), RowError> {
    let [talk_ms, hold_ms, consult_ms, dialling_ms, wrap_up_ms, outage_ms] =
        first(&row.durations)?.map(Millis);
    let [handled_count, transferred_count, consulted_count, held_count, unfinished_count] =
        first(&row.counts)?;
    let totals = WorkTotals {
        talk_ms,
        hold_ms,
        consult_ms,
        dialling_ms,
        wrap_up_ms,
        outage_ms,
        handled_count,
        transferred_count,
        consulted_count,
        held_count,
        unfinished_count,
    };
    Ok((row.agent_id.parse()?, totals))
}

fn response(row: ResponseRow) -> Result<ResponseTime, RowError> {
    Ok(ResponseTime {
        kind: numbered(&ResponseKind::ALL, row.kind)?,
        from: Timestamp(row.from),
        to: Timestamp(row.to),
        answered: row.answered,
        closed: row.closed.map(|it| numbered(&CompletionResult::ALL, it)).transpose()?,
        agent_id: row.agent_id.map(|it| it.parse()).transpose()?,
    })
}

/// A later release may send more.
fn first<T: Copy, const N: usize>(values: &[T]) -> Result<[T; N], RowError> {
    values.first_chunk().copied().ok_or(RowError::Field("values"))
}

fn number<T: PartialEq>(all: &[T], value: &T) -> u32 {
    all.iter().position(|it| it == value).map_or(u32::MAX, |it| it as u32)
}

fn numbered<T: Copy>(all: &[T], number: u32) -> Result<T, RowError> {
    all.get(number as usize).copied().ok_or(RowError::Field("kind"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_field_keeps_its_place() {
        let agent_id = Some("agt_a".to_owned());
        let row = VisitRow {
            company_id: "cmp_a".to_owned(),
            queue_id: "que_a".to_owned(),
            agent_id: agent_id.clone(),
            times: (1..=6).collect(),
            kinds: vec![4, 2, 1],
            reason: FlowOutReason::ALL[1].as_str().to_owned(),
            in_progress: true,
            work: vec![VisitWorkRow {
                agent_id: "agt_b".to_owned(),
                durations: (7..=12).collect(),
                counts: (13..=17).collect(),
            }],
            responses: vec![ResponseRow {
                kind: 1,
                from: 18,
                to: 19,
                answered: true,
                closed: Some(1),
                agent_id,
            }],
        };
        assert_eq!(visit_row(&visit(row.clone()).unwrap()), row);
        assert!(visit(VisitRow { kinds: vec![5, 0, 0], ..row }).is_err());
    }
}
