//! The legs of the logs that `replay-day` reads too: Asterisk's `queue_log` and the table of the Anonymous Bank.

use jiff::tz::TimeZone;
use trunkline_model::vocabulary::Timestamp;

use super::call::{Attendance, Handling, Outcome, Segment};
use super::legs::Leg;
use super::{CallRecords, Options};
use crate::content::{self, LoggedCall, without};
use crate::day::Shift;
use crate::files::Files;
use crate::log::Source;
use trunkline_tables::fault::Fault;
use trunkline_tables::text::Text;
use trunkline_tables::values::RowError;

/// Reads the files as one log, and adds the agents' attendance and the account of its lines to `records`.
pub(super) fn read(files: &[&Text], options: &Options, records: &mut CallRecords) -> Result<Vec<Leg>, Fault> {
    let mut log = Files::default();
    files.iter().try_for_each(|file| log.read(file, options.notation))?;
    let (unread, duplicate_count) = (std::mem::take(&mut log.unread), log.repeated);
    let Some((source, told)) = log.told() else { return Ok(Vec::new()) };
    let utc = Options::in_zone(TimeZone::UTC);
    let options = if told.instants { &utc } else { options };
    let mut refused = unread.faults;
    let incomplete = "the log has only a part of this visit: it began before the log or ended after it";
    refused.extend(told.cut_off_lines.iter().map(|place| place.fault(incomplete)));
    let mut legs = Vec::new();
    for visit in &told.calls {
        match options.instant(TimeZone::UTC.to_datetime(instant(visit.at)), None, None) {
            Ok(queued_at) => legs.push(leg(visit, queued_at)),
            Err(RowError::Unread(reason)) => refused.push(visit.place.fault(reason)),
            Err(RowError::TwoMeanings(reason)) => return Err(visit.place.fault(reason)),
        }
    }
    let in_zone = |at: Timestamp| {
        let zoned = options.zone.to_timestamp(TimeZone::UTC.to_datetime(instant(at)));
        zoned.map_or(at, |it| Timestamp(it.as_millisecond()))
    };
    let shifts = |shifts: &[Shift]| -> Vec<Shift> {
        shifts.iter().map(|it| Shift { from: in_zone(it.from), until: in_zone(it.until) }).collect()
    };
    for (name, presence) in &told.presence {
        if let Some(there) = &presence.there {
            let (signed_in, paused) = (shifts(&without(there, &presence.missed)), shifts(&presence.paused));
            records.attendance.insert(name.clone(), Attendance { signed_in, paused });
        }
    }
    records.has_local_times |= !told.instants;
    let report = &mut records.report;
    let names = files.iter().map(|it| it.name.as_str()).collect::<Vec<_>>().join(", ");
    report.note(
        &names,
        if source == Source::Bank { "read as a log of the Anonymous Bank" } else { "read as a queue_log" },
    );
    let unmeasured_count =
        legs.iter().filter(|it| it.segment.handling().is_some_and(|it| it.unmeasured)).count();
    for (count, what) in [
        (told.not_offered, "calls that came to no queue"),
        (unmeasured_count, "answered calls without a talk time, which are not charged"),
    ] {
        if count > 0 {
            report.note(&names, &format!("{what}: {count}"));
        }
    }
    refused.sort_by(|one, other| (&one.file, one.line).cmp(&(&other.file, other.line)));
    report.used_count += unread.lines - duplicate_count - refused.len();
    report.duplicate_count += duplicate_count;
    report.refused.extend(refused);
    Ok(legs)
}

fn instant(at: Timestamp) -> jiff::Timestamp {
    jiff::Timestamp::from_millisecond(at.0).unwrap_or_default()
}

fn leg(visit: &LoggedCall, queued_at: Timestamp) -> Leg {
    let outcome = match (visit.outcome, &visit.talk) {
        (content::Outcome::GaveUp, _) => Outcome::Abandoned,
        (content::Outcome::FlowedOut, _) => Outcome::FlowedOut,
        (content::Outcome::Answered, None) => {
            Outcome::Answered(Handling { unmeasured: true, ..Handling::default() })
        }
        (content::Outcome::Answered, Some(talk)) => Outcome::Answered(Handling {
            agent: talk.server.clone(),
            unmeasured: talk.length.is_none(),
            ring: talk.rang,
            talk: talk.length.unwrap_or_default(),
            ..Handling::default()
        }),
    };
    Leg::new(&visit.call, "", Segment { queue: visit.kind.clone(), queued_at, wait: visit.waited, outcome })
}
