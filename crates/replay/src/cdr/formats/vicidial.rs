//! VICIdial: the Export Calls Report, and the tables `vicidial_closer_log`, `vicidial_log` and `vicidial_agent_log`.
//!
//! `length_in_sec` of an inbound call includes `queue_seconds`. The report exports that wait under the header `alt_dial`.

use trunkline_model::vocabulary::Millis;

use crate::cdr::call::{Handling, Outcome};
use crate::cdr::columns::{Column, Names};
use crate::cdr::legs::Leg;
use crate::cdr::row::Row;
use trunkline_tables::values::{RowError, span};

pub(super) const NAMES: Names = &[
    (Column::CallId, "uniqueid"),
    (Column::Date, ""),
    (Column::Start, "call_date start_epoch"),
    (Column::AnsweredAt, "talk_epoch"),
    (Column::Duration, "length_in_sec"),
    (Column::Talk, "talk_sec"),
    // `wait_sec` is the agent's idle time.
    (Column::Wait, "queue_seconds queue_time"),
    (Column::WrapUp, "wrapup_time dispo_sec"),
    (Column::DeadAir, "dead_sec"),
    (Column::Queue, "campaign_id"),
    (Column::Agent, "user"),
    (Column::Outcome, "status"),
    (Column::Direction, "alt_dial"),
    (Column::Caller, "phone_number_dialed phone_number"),
];

/// The users of calls that no agent took: inbound, and dialled by the dialler.
const NO_AGENT: [&str; 2] = ["VDCL", "VDAD"];
const ABANDONED: [&str; 11] = ["DROP", "XDROP", "PDROP", "INBND", "NA", "N", "B", "AB", "AA", "ADC", "DC"];
const FLOWED_OUT: [&str; 9] =
    ["TIMEOT", "AFTHRS", "NANQUE", "MAXCAL", "HXFER", "QVMAIL", "HOLDTO", "WAITTO", "CLOSOP"];
const IN_PROGRESS: [&str; 3] = ["LIVE", "QUEUE", "INCALL"];

pub(super) fn leg(row: &Row<'_>) -> Result<Leg, RowError> {
    let mut timing = row.timing(None)?;
    let (user, status, queue) = (row.text(Column::Agent), row.text(Column::Outcome), row.text(Column::Queue));
    if row.header.has(Column::AnsweredAt) && timing.answer.is_none() {
        return Err("the agent had no call in this row".to_owned().into());
    }
    if IN_PROGRESS.contains(&status) && timing.talk_time().unwrap_or_default() == Millis::ZERO {
        return Err(format!("status {status}: the call had not ended when it was exported").into());
    }
    let alt_dial = row.text(Column::Direction);
    let exported_wait = span("alt_dial", alt_dial, 1_000, row.notation)?;
    let outbound = user == "VDAD" || user != "VDCL" && !alt_dial.is_empty() && exported_wait.is_none();
    timing.wait = timing.wait.or(exported_wait);
    // An agent may give an inbound conversation the status N or B; it says nothing about the caller's wait.
    let unreached = ABANDONED.contains(&status) && (outbound || status.len() > 3);
    let no_agent = NO_AGENT.contains(&user) || user.is_empty() && row.header.has(Column::Agent);
    let segment = if FLOWED_OUT.contains(&status) {
        timing.unanswered(queue, Outcome::FlowedOut)?
    } else if no_agent || unreached {
        timing.unanswered(queue, Outcome::Abandoned)?
    } else {
        // talk_sec goes on after the customer has hung up; that dead time is after-call work.
        let dead = row.duration(Column::DeadAir)?.unwrap_or_default().min(timing.talk.unwrap_or_default());
        let connected = timing.duration.map(|it| (it - timing.wait.unwrap_or_default()).max(Millis::ZERO));
        timing.talk = timing.talk.map(|it| it - dead).or(connected);
        timing.wrap_up = Some(timing.wrap_up.unwrap_or_default() + dead);
        let result =
            if row.header.has(Column::Result) { row.text(Column::Result) } else { status }.to_owned();
        timing.answered(queue, Handling { agent: user.to_owned(), result, ..Handling::default() })?
    };
    Ok(Leg { outbound, ..Leg::new(row.text(Column::CallId), row.text(Column::Caller), segment) })
}
