//! A log of calls with the columns of the *Anonymous Bank* (Guedj and Mandelbaum; Brown et al., JASA 100, 2005).
//!
//! A row is a call: `vru+line, call_id, customer_id, priority, type, date, vru_entry, vru_exit, vru_time, q_start, q_exit, q_time,
//! outcome, ser_start, ser_exit, ser_time, server`, by the names of its columns in any order, or in this order without names.
//! Times are wall-clock times of the day in `date` (YYMMDD); they are taken as they stand and never converted.
//!
//! The log shows which calls were offered (answered, or abandoned in the queue), when they entered the queue, their kind and
//! priority, their talk time, and the patience of abandoning callers. A call of priority 2 is queued as if it had arrived 90 s
//! earlier, which was the bank's queue discipline. Agents' presence is inferred, see [`crate::log`].

use trunkline_model::vocabulary::{Millis, Timestamp};

use crate::content::{LoggedCall, Outcome, Talk};
use trunkline_tables::datetime::date;
use trunkline_tables::fault::Place;
use trunkline_tables::notation::Notation;
use trunkline_tables::rows::{self, Field};
use trunkline_tables::values::{RowError, clock, seconds, whole};

/// The head start of calls of priority 2.
pub const HEAD_START: Millis = Millis::from_secs(90);
const OUTCOMES: [&str; 3] = ["AGENT", "HANG", "PHANTOM"];
/// The agent field of an answered call that reached no agent.
const NO_SERVER: &str = "NO_SERVER";

#[derive(Debug, Clone)]
pub(crate) struct Columns {
    priority: usize,
    kind: usize,
    pub date: usize,
    vru_exit: usize,
    q_start: usize,
    q_time: usize,
    outcome: usize,
    ser_start: usize,
    ser_time: usize,
    server: usize,
    width: usize,
}

impl Columns {
    /// Finds the columns in a header row; `None` if the row is not a header.
    pub(crate) fn named(row: &[Field<'_>]) -> Option<Result<Self, String>> {
        let names: [&[&str]; 10] = [
            &["priority"],
            &["type"],
            &["date"],
            &["vru_exit"],
            &["q_start"],
            &["q_time"],
            &["outcome"],
            &["ser_start"],
            &["ser_time"],
            &["server"],
        ];
        let width = row.iter().rposition(|name| !name.is_empty()).map_or(0, |last| last + 1);
        Some(rows::columns(row, names)?.map(|places| Self::at(places, width)))
    }

    /// Infers the columns from a data row of a table without a header.
    pub(crate) fn unnamed(row: &[Field<'_>]) -> Option<Self> {
        let told = row.len() >= 17 && OUTCOMES.contains(&row[12].as_ref()) && row[9].contains(':');
        told.then(|| Self::at([3, 4, 5, 7, 9, 11, 12, 13, 15, 16], 17))
    }

    fn at(places: [usize; 10], width: usize) -> Self {
        let [priority, kind, date, vru_exit, q_start, q_time, outcome, ser_start, ser_time, server] = places;
        Self { priority, kind, date, vru_exit, q_start, q_time, outcome, ser_start, ser_time, server, width }
    }

    /// The call of a row; `None` if it was not offered.
    pub(crate) fn read(&self, row: &[Field<'_>], notation: Notation) -> Result<Option<LoggedCall>, RowError> {
        let mut row: Vec<&str> = row.iter().map(AsRef::as_ref).collect();
        // In two lines of a later month priority and kind are in one field.
        if row.len() + 1 == self.width
            && self.kind == self.priority + 1
            && let Some((priority, kind)) = row[self.priority].split_once(char::is_whitespace)
        {
            row.splice(self.priority..self.kind, [priority.trim(), kind.trim()]);
        }
        if row.len() < self.width {
            return Err(RowError::Unread(format!("expected {} fields, found {}", self.width, row.len())));
        }
        let queued_at = clock("q_start", row[self.q_start])?;
        // An event that never happened has the time 0:00:00.
        let queued = queued_at != Millis::ZERO;
        let outcome = match row[self.outcome].to_ascii_uppercase().as_str() {
            "AGENT" => Outcome::Answered,
            "HANG" if queued => Outcome::GaveUp,
            "HANG" | "PHANTOM" => return Ok(None),
            _ => {
                let found = row[self.outcome];
                return Err(RowError::Unread(format!(
                    "outcome: expected AGENT, HANG or PHANTOM, found `{found}`"
                )));
            }
        };
        let date = date("date", row[self.date], notation)?;
        let midnight = Timestamp(midnight(date));
        let at = midnight + if queued { queued_at } else { clock("vru_exit", row[self.vru_exit])? };
        let waited = if queued { seconds("q_time", row[self.q_time], notation)? } else { Millis::ZERO };
        let mut talk = None;
        let server = row[self.server];
        if outcome == Outcome::Answered && !["", NO_SERVER].contains(&server) {
            let served_at = clock("ser_start", row[self.ser_start])?;
            let mut from = midnight + served_at;
            // A conversation after midnight has the date of its call.
            if from + Millis::from_secs(43_200) < at {
                from = from + Millis::from_secs(86_400);
            }
            if served_at != Millis::ZERO {
                let length = Some(seconds("ser_time", row[self.ser_time], notation)?);
                talk = Some(Talk { from, length, server: server.to_owned(), rang: Millis::ZERO });
            }
        }
        let high = match whole("priority", row[self.priority])?.as_str() {
            "0" | "1" => false,
            "2" => true,
            other => return Err(RowError::Unread(format!("priority: expected 0, 1 or 2, found `{other}`"))),
        };
        let kind = row[self.kind].to_owned();
        if kind.is_empty() {
            return Err(RowError::Unread("type: this is empty".to_owned()));
        }
        let head_start = if high { HEAD_START } else { Millis::ZERO };
        let date = date.strftime("%y%m%d").to_string();
        Ok(Some(LoggedCall {
            call: String::new(),
            place: Place::default(),
            kind,
            date,
            high,
            head_start,
            at,
            waited,
            outcome,
            talk,
        }))
    }
}

/// The beginning of a date, taken as UTC.
fn midnight(date: jiff::civil::Date) -> i64 {
    date.to_zoned_datetime(jiff::tz::TimeZone::UTC).map_or(0, |it| it.timestamp().as_millisecond())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::day::{End, Shift};
    use crate::log::Log;
    use trunkline_tables::text::Text;

    fn read(text: &str) -> Log {
        Log::read(&[Text::of("log", text.as_bytes(), None).unwrap()], 1).unwrap()
    }

    const HEAD: &str = "vru+line\tcall_id\tcustomer_id\tpriority\ttype\tdate\tvru_entry\tvru_exit\tvru_time\tq_start\tq_exit\tq_time\toutcome\tser_start\tser_exit\tser_time\tserver\n";

    /// Priority, kind, queue time and wait, outcome, talk start and duration, and the agent.
    type Row<'a> = (&'a str, &'a str, &'a str, u32, &'a str, &'a str, u32, &'a str);

    fn text(rows: &[Row<'_>]) -> String {
        let line = |(priority, kind, q_start, q_time, outcome, ser_start, ser_time, server): &Row<'_>| {
            format!(
                "AA01\t1\t0\t{priority}\t{kind}\t990103\t7:00:00\t7:00:05\t5\t{q_start}\t0:00:00\t{q_time}\t{outcome}\t{ser_start}\t0:00:00\t{ser_time}\t{server}\n"
            )
        };
        HEAD.to_owned() + &rows.iter().map(line).collect::<String>()
    }

    fn at(hours: i64, minutes: i64, seconds: i64) -> Timestamp {
        // 3 January 1999.
        Timestamp((915_321_600 + hours * 3_600 + minutes * 60 + seconds) * 1_000)
    }

    #[test]
    fn what_the_log_tells_is_taken_as_it_stands() {
        let log = read(&text(&[
            ("2", "PS", "8:00:00", 30, "HANG", "0:00:00", 0, "NO_SERVER"),
            ("0", "IN", "0:00:00", 0, "AGENT", "7:00:06", 60, "AG01"),
            ("0", "PS", "0:00:00", 0, "HANG", "0:00:00", 0, "NO_SERVER"),
            ("0", "PS", "0:00:00", 0, "PHANTOM", "0:00:00", 0, "NO_SERVER"),
        ]));
        assert_eq!((log.day.calls.len(), log.not_offered), (2, 2));
        let [first, second] = &log.day.calls[..] else { panic!("two calls") };
        assert_eq!(
            (first.at, first.talk, first.head_start),
            (at(7, 0, 5), Millis::from_secs(60), Millis::ZERO)
        );
        assert_eq!(
            (second.at, second.patience, second.head_start),
            (at(8, 0, 0), Some(Millis::from_secs(30)), HEAD_START)
        );
        assert_eq!(log.ends[0], End::Answered { agent: 0, waited: Millis::ZERO });
        assert_eq!(log.ends[1], End::Abandoned { waited: Millis::from_secs(30) });
        assert_eq!(log.open, [(at(7, 0, 6), at(7, 1, 6))]);
    }

    #[test]
    fn an_agent_who_leaves_a_caller_waiting_between_two_conversations_is_away() {
        let talk =
            |q_start: &'static str, q_time, ser_start: &'static str, ser_time, server: &'static str| {
                ("0", "PS", q_start, q_time, "AGENT", ser_start, ser_time, server)
            };
        let log = read(&text(&[
            talk("0:00:00", 0, "8:00:00", 60, "AG01"),
            talk("0:00:00", 0, "8:00:00", 300, "AG02"),
            // Waits for AG02 while AG01 does not talk.
            talk("8:02:00", 180, "8:05:00", 60, "AG02"),
            talk("0:00:00", 0, "8:10:00", 60, "AG01"),
            // No caller waits in this gap.
            talk("0:00:00", 0, "8:20:00", 60, "AG01"),
        ]));
        let shift = |from, until| Shift { from, until };
        assert_eq!(
            log.day.agents[0].shifts,
            [shift(at(8, 0, 0), at(8, 1, 0)), shift(at(8, 10, 0), at(8, 21, 0))]
        );
        assert_eq!(log.day.agents[1].shifts, [shift(at(8, 0, 0), at(8, 6, 0))]);
    }

    #[test]
    fn a_wrong_line_is_passed_over_and_named_with_what_is_wrong() {
        let good = text(&[("0", "PS", "8:00:00", 30, "AGENT", "8:00:30", 60, "AG01")]);
        let row = good.lines().nth(1).unwrap();
        for (wrong, says) in [
            (row.replace("AGENT", "AGENTS"), "outcome: expected AGENT, HANG or PHANTOM, found `AGENTS`"),
            (row.replace("990103", "990133"), "date: expected YYMMDD, found `990133`"),
            (row.replace("8:00:00", "8:61:00"), "q_start: expected H:MM:SS, found `8:61:00`"),
            (row.replace("\t30\t", "\t-3\t"), "q_time: expected seconds, found `-3`"),
            (row.replace("\tAG01", ""), "expected 17 fields, found 16"),
            (row.replace("\t0\tPS", "\t7\tPS"), "priority: expected 0, 1 or 2, found `7`"),
        ] {
            let log = read(&format!("{good}{wrong}\n"));
            let causes: Vec<_> = log.unread.causes.iter().map(|(fault, _)| fault.to_string()).collect();
            assert_eq!((log.day.calls.len(), causes), (1, vec![format!("log: line 3: {says}")]));
        }
    }

    #[test]
    fn a_table_is_the_same_in_every_form_that_people_have() {
        let good = text(&[
            ("2", "PS", "8:00:00", 30, "HANG", "0:00:00", 0, "NO_SERVER"),
            ("0", "IN", "0:00:00", 0, "AGENT", "7:00:06", 60, "AG01"),
        ]);
        let right = read(&good);
        assert_eq!(right.ends.len(), 2);
        let reversed = |line: &str| line.split('\t').rev().collect::<Vec<_>>().join("\t") + "\n";
        let (names, rows) = good.split_once('\n').unwrap();
        for (form, text) in [
            ("no names", rows.to_owned()),
            ("semicolons", good.replace('\t', ";")),
            ("other names", names.to_uppercase().replace('_', " ") + "\n" + rows),
            ("columns the other way round", good.lines().map(reversed).collect()),
            ("a title and a column more", format!("Calls of January\n\n{}", good.replace('\n', "\tseen\n"))),
            ("two fields in one", good.replace("\t2\tPS\t", "\t2 PS\t")),
            ("a clock with zeros and fractions", good.replace("\t7:00:06\t", "\t07:00:06.000\t")),
            ("nothing happened at midnight", good.replace("\t0:00:00\t", "\t00:00:00\t")),
        ] {
            let log = read(&text);
            assert_eq!((&log.day, &log.ends, &log.dates), (&right.day, &right.ends, &right.dates), "{form}");
        }
    }
}
