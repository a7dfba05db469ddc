//! Amazon Connect: the CSV of the contact search, and contact records as JSON or as a flattened table.
//!
//! Each transfer is a record of its own that names the contact before it. The agent interaction duration excludes hold.

use trunkline_model::vocabulary::Millis;

use crate::cdr::call::{Handling, Outcome};
use crate::cdr::columns::{Column, Names};
use crate::cdr::legs::{Leg, LegKind, Link};
use crate::cdr::row::Row;
use trunkline_tables::rows::bare;
use trunkline_tables::values::RowError;

pub(super) const NAMES: Names = &[
    (Column::RecordId, "contact_id"),
    (Column::CallId, "initial_contact_id original_contact_id"),
    (Column::LinkedId, "previous_contact_id"),
    (Column::NextId, "next_contact_id"),
    (Column::Revision, "last_update_timestamp"),
    (Column::Medium, "channel"),
    (Column::Direction, "initiation_method"),
    (Column::Start, "initiation_timestamp"),
    (Column::QueuedAt, "enqueue_timestamp queue.enqueue_timestamp"),
    (Column::AnsweredAt, "connected_to_agent_timestamp agent.connected_to_agent_timestamp"),
    (Column::End, "disconnect_timestamp"),
    (Column::Talk, "agent_interaction_duration agent.agent_interaction_duration"),
    (Column::Hold, "customer_hold_duration agent.customer_hold_duration"),
    (Column::WrapUp, "after_contact_work_duration agent.after_contact_work_duration acw_duration"),
    (Column::WrapUpStart, "acw_start_timestamp"),
    (Column::WrapUpEnd, "acw_end_timestamp"),
    (Column::Queue, "queue queue.name"),
    (Column::Agent, "agent agent.username"),
    (Column::Caller, "customer_phone_number customer_phone_number_email_address customer_endpoint.address"),
    (Column::Result, "result attributes.disposition attributes.result"),
    (Column::Duration, ""),
    (Column::Outcome, ""),
];

pub(super) fn leg(row: &Row<'_>) -> Result<Leg, RowError> {
    let (medium, method) = (row.text(Column::Medium), bare(row.text(Column::Direction)));
    if !medium.is_empty() && bare(medium) != "voice" {
        return Err(format!("channel {medium}: only calls are read").into());
    }
    if method == "monitor" {
        return Err("a supervisor monitored another contact".to_owned().into());
    }
    let mut timing = row.timing(None)?;
    if row.header.has(Column::End) && timing.end.is_none() {
        return Err("the contact had not ended when it was exported".to_owned().into());
    }
    let (queue, agent) = (row.text(Column::Queue), row.text(Column::Agent));
    let talked = timing.talk.is_some_and(|it| it > Millis::ZERO) && !agent.is_empty();
    let answered = timing.answer.is_some() || talked && !row.header.has(Column::AnsweredAt);
    let segment = if answered {
        let connected = timing.answer.zip(timing.end).map(|(answer, end)| end.since(answer));
        // The contact search exports the number of holds, but not their duration. Up to a second is rounding.
        let held =
            connected.zip(timing.talk).map(|(all, talk)| all - talk).filter(|it| *it > Millis::from_secs(1));
        timing.hold = timing.hold.or(held);
        let hold = timing.hold.unwrap_or_default();
        let from_end = timing.end.zip(timing.talk).map(|(end, talk)| end - talk - hold).max(timing.start);
        timing.answer = timing.answer.or(from_end);
        let wrap_up =
            row.time(Column::WrapUpStart, timing.end)?.zip(row.time(Column::WrapUpEnd, timing.end)?);
        timing.wrap_up = timing.wrap_up.or(wrap_up.map(|(from, to)| to.since(from).max(Millis::ZERO)));
        let result = row.text(Column::Result).to_owned();
        timing.answered(queue, Handling { agent: agent.to_owned(), result, ..Handling::default() })?
    } else {
        timing.unanswered(queue, Outcome::Abandoned)?
    };
    let (record_id, initial) = (row.text(Column::RecordId), row.text(Column::CallId));
    let mut leg =
        Leg::new(if initial.is_empty() { record_id } else { initial }, row.text(Column::Caller), segment);
    leg.outbound = ["outbound", "externaloutbound", "callback"].contains(&method.as_str());
    if !answered && queue.is_empty() && row.header.has(Column::Queue) {
        leg.kind = LegKind::Ivr;
    }
    (leg.record_id, leg.revision) = (record_id.to_owned(), row.time(Column::Revision, None)?);
    leg.links.extend(
        [record_id, row.text(Column::LinkedId), row.text(Column::NextId)].into_iter().filter_map(Link::id),
    );
    Ok(leg)
}
