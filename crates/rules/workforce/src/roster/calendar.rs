//! An agent's shifts as iCalendar (RFC 5545).

use trunkline_model::facts::workforce::PlannedKind;
use trunkline_model::vocabulary::{AgentId, Millis, Timestamp};

use super::Planner;
use super::week::{DAY, local};

/// The longest line, in bytes without its end.
const LINE_LEN_MAX: usize = 75;

/// The published shifts of the last four weeks and all coming ones. Times are in UTC, which every program reads alike.
pub fn feed(planner: &Planner<'_>, agent_id: &AgentId) -> String {
    let utc = |at: Timestamp| local(&jiff::tz::TimeZone::UTC, at).strftime("%Y%m%dT%H%M%SZ").to_string();
    let clock = |at: Timestamp| local(&planner.zone, at).strftime("%H:%M").to_string();
    let head = [
        "BEGIN:VCALENDAR",
        "VERSION:2.0",
        "PRODID:-//Trunkline//Rosters//EN",
        "X-WR-CALNAME:Shifts",
        "REFRESH-INTERVAL;VALUE=DURATION:PT1H",
    ];
    let mut lines = head.map(str::to_owned).to_vec();
    for version in planner.rosters.shifts_of(agent_id, planner.now - Millis(28 * DAY.0), Timestamp(i64::MAX))
    {
        let shift = &version.shift;
        let group = planner.directory.staff_group(&version.staff_group_id, planner.now);
        let name = escaped(group.map_or(version.staff_group_id.as_str(), |it| &it.name));
        let date = local(&planner.zone, shift.from).date();
        // A break beside leave is no reason to come in.
        let at_work = |(from, to): (Timestamp, Timestamp)| {
            let mut work =
                shift.spans_outside(|kind| !kind.is_work()).filter(|it| from <= it.0 && it.1 <= to);
            let first = work.next()?;
            Some(if shift.has(PlannedKind::Leave) {
                (first.0, work.last().unwrap_or(first).1)
            } else {
                (from, to)
            })
        };
        for (nth, (from, to)) in shift.spans_outside(PlannedKind::is_off_duty).filter_map(at_work).enumerate()
        {
            let activities = shift.activities.iter().filter(|it| (from..to).contains(&it.from));
            let activities =
                activities.map(|it| format!("{} {}-{}", title(it.kind), clock(it.from), clock(it.to)));
            let part = if nth == 0 { String::new() } else { format!("-{}", nth + 1) };
            lines.extend([
                "BEGIN:VEVENT".to_owned(),
                // By day, so that a changed shift replaces its entry.
                format!("UID:{agent_id}-{date}{part}@trunkline"),
                format!("DTSTAMP:{}", utc(version.since)),
                format!("DTSTART:{}", utc(from)),
                format!("DTEND:{}", utc(to)),
                format!("SUMMARY:Shift: {name}"),
                format!("DESCRIPTION:{}", activities.collect::<Vec<_>>().join("\\n")),
                "END:VEVENT".to_owned(),
            ]);
        }
    }
    lines.push("END:VCALENDAR".to_owned());
    lines.iter().map(|line| folded(line)).collect()
}

fn title(kind: PlannedKind) -> &'static str {
    match kind {
        PlannedKind::Break => "Break",
        PlannedKind::Training => "Training",
        PlannedKind::Meeting => "Meeting",
        PlannedKind::Coaching => "Coaching",
        PlannedKind::Gap => "Gap",
        PlannedKind::Leave => "Leave",
    }
}

fn escaped(text: &str) -> String {
    text.replace('\\', "\\\\").replace(';', "\\;").replace(',', "\\,").replace(char::is_control, " ")
}

fn folded(line: &str) -> String {
    let (mut text, mut length) = (String::new(), 0);
    for character in line.chars() {
        if length + character.len_utf8() > LINE_LEN_MAX {
            text.push_str("\r\n ");
            length = 1;
        }
        text.push(character);
        length += character.len_utf8();
    }
    text + "\r\n"
}
