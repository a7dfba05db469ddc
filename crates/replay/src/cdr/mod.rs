//! The reader of call detail records (CDRs) that `trunkline rate` and `trunkline import` share.
//!
//! [`table`] finds the header of a file and its [`formats`] entry, and turns each row into a leg. [`event_log`] does the same for
//! a `queue_log`. [`legs`] joins the legs of one call. [`RowReport`] accounts for every row.

mod call;
mod columns;
mod documents;
mod event_log;
mod formats;
mod legs;
mod report;
mod row;
mod table;

use std::collections::BTreeMap;

use jiff::civil::DateTime;
use jiff::tz::{AmbiguousOffset, Offset, TimeZone};
use trunkline_model::vocabulary::{Millis, Timestamp};

pub use self::call::{Attendance, Call, Handling, Outcome, Segment};
pub use self::columns::ColumnMapping;
pub use self::report::RowReport;
use self::table::{Recognized, Tables};
use trunkline_tables::duration::DurationFormat;
use trunkline_tables::fault::Fault;
use trunkline_tables::notation::Notation;
use trunkline_tables::text::Text;
use trunkline_tables::values::RowError;

/// What the user says about the files.
#[derive(Debug, Clone)]
pub struct Options {
    /// The zone of times without an offset.
    pub zone: TimeZone,
    /// The order of dates and the decimal mark.
    pub notation: Notation,
    /// What a duration such as `2:30` means.
    pub duration_format: Option<DurationFormat>,
    /// Which instant a time means that occurs twice when daylight saving time ends.
    pub repeated_hour: Option<RepeatedHour>,
    pub columns: Vec<ColumnMapping>,
}

/// One of the two occurrences of the hour in which daylight saving time ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RepeatedHour {
    /// Before the clocks go back.
    First,
    /// After the clocks go back.
    Second,
}

#[derive(Debug, Clone, Default)]
pub struct CallRecords {
    /// In order of their start.
    pub calls: Vec<Call>,
    /// By agent, where a `queue_log` records sign-ins.
    pub attendance: BTreeMap<String, Attendance>,
    /// Whether a time had no offset, so that the calls depend on [`Options::zone`].
    pub has_local_times: bool,
    pub report: RowReport,
}

impl CallRecords {
    /// Reads files of any supported formats, in any order.
    ///
    /// # Errors
    /// When a file has no known format, none of its rows can be read, or a value is ambiguous.
    pub fn read(files: &[Text], options: &Options) -> Result<Self, Fault> {
        let (mut records, mut tables) = (Self::default(), Tables::new(options));
        let (mut event_logs, mut skipped) = (Vec::new(), Vec::new());
        for file in files {
            match tables.read(file, &mut records)? {
                Recognized::Table => {}
                Recognized::No(_) if crate::files::recognizes(file) => event_logs.push(file),
                Recognized::No(fault) if file.has_siblings => skipped.push(fault),
                Recognized::No(fault) => return Err(fault),
            }
        }
        if let Some(fault) = skipped.first().filter(|_| skipped.len() == files.len()) {
            return Err(fault.clone());
        }
        for fault in skipped {
            records.report.note(&fault.file, "skipped, because this sheet has no table of calls");
        }
        let names = || files.iter().map(|it| it.name.as_str()).collect::<Vec<_>>().join(", ");
        let fault = |reason| Fault { file: names(), line: None, reason };
        let mut legs = tables.finish().map_err(fault)?;
        legs.extend(event_log::read(&event_logs, options, &mut records)?);
        if records.report.row_count() == 0 {
            return Err(fault("this has no rows of calls".to_owned()));
        }
        records.calls = legs::into_calls(legs);
        Ok(records)
    }
}

impl Options {
    pub fn in_zone(zone: TimeZone) -> Self {
        Self {
            zone,
            notation: Notation::default(),
            duration_format: None,
            repeated_hour: None,
            columns: Vec::new(),
        }
    }

    /// The instant of a local time. A repeated time is settled by its zone's abbreviation, by `after`, an instant shortly
    /// before it in the same call, or by the user.
    fn instant(
        &self,
        local: DateTime,
        abbreviation: Option<&str>,
        after: Option<Timestamp>,
    ) -> Result<Timestamp, RowError> {
        let zone = self.zone.iana_name().unwrap_or("UTC");
        let shown = || local.strftime("%Y-%m-%d %H:%M:%S");
        let offsets: Vec<Offset> = match self.zone.to_ambiguous_timestamp(local).offset() {
            AmbiguousOffset::Unambiguous { offset } => vec![offset],
            AmbiguousOffset::Fold { before, after } => vec![before, after],
            AmbiguousOffset::Gap { .. } => {
                return Err(RowError::Unread(format!(
                    "{} does not exist in {zone}, where the clocks skip that hour: check --time-zone",
                    shown()
                )));
            }
        };
        let instants = offsets.into_iter().filter_map(|offset| offset.to_timestamp(local).ok());
        let instants = instants
            .filter(|at| abbreviation.is_none_or(|it| self.zone.to_offset_info(*at).abbreviation() == it));
        let instants: Vec<Timestamp> = instants.map(|at| Timestamp(at.as_millisecond())).collect();
        let follows = |at: &Timestamp| {
            after.is_some_and(|after| {
                (Millis::from_secs(-60)..Millis::from_secs(3_540)).contains(&at.since(after))
            })
        };
        match instants[..] {
            [only] => Ok(only),
            [first, second] => {
                let chosen =
                    self.repeated_hour.map(|it| if it == RepeatedHour::First { first } else { second });
                [first, second].into_iter().find(follows).or(chosen).ok_or_else(|| {
                    RowError::TwoMeanings(format!(
                        "{} occurs twice in {zone}, at {first} and at {second}: pass --repeated-hour first or second",
                        shown()
                    ))
                })
            }
            _ => Err(RowError::TwoMeanings(format!(
                "{} {} is not a time of {zone}: name the file's zone with --time-zone",
                shown(),
                abbreviation.unwrap_or_default()
            ))),
        }
    }
}
