//! The reader of interval reports: tables with the contacts and handle time of each quarter-hour, half-hour, hour or day
//! (docs/reference/interval-reports.md).
//!
//! [`table`] finds the table, and [`headings`] says what its columns mean. [`rows`], [`times`] and [`repeats`] read its rows, [`intervals`]
//! settles what no single row shows, and [`plan`] gives the days of the company's queues.

mod headings;
mod intervals;
mod plan;
mod repeats;
mod rows;
mod table;
mod times;

use jiff::tz::TimeZone;
use trunkline_model::facts::workforce::IntervalImportKind;
use trunkline_model::vocabulary::{Millis, Timestamp};
use trunkline_tables::duration::{DurationFormat, Unit};
use trunkline_tables::notation::{DateOrder, Notation};
use trunkline_tables::text::Text;

pub use self::headings::{Basis, Layout, Meaning};
pub use self::intervals::{SourceQueue, Volume};
pub use self::plan::{ImportPlan, TargetQueue};
use self::rows::{RowReader, RowSet};
use self::table::Table;

pub const ROW_COUNT_MAX: usize = 1_000_000;
/// The rows that show whether a file is an interval report.
const SAMPLE_ROW_COUNT: usize = 200;
const SINGLE_CALLS: &str = "these rows are single calls, not intervals: import them with `trunkline import`";

/// What the user says about a file.
#[derive(Debug, Clone)]
pub struct Options {
    pub kind: IntervalImportKind,
    /// The zone of the days that are read.
    pub zone: TimeZone,
    /// The zone of times without an offset; else the one that the table names, else `zone`.
    pub file_zone: Option<TimeZone>,
    /// History that is not over by then is left out.
    pub now: Option<Timestamp>,
    pub notation: Notation,
    /// For durations whose heading names none.
    pub duration_unit: Option<Unit>,
    pub duration_basis: Option<Basis>,
    /// The meaning of each column; recognised from the headings when empty.
    pub columns: Vec<Option<Meaning>>,
    /// Meanings by heading, which replace the recognised ones. An empty heading switches a meaning off.
    pub named_columns: Vec<(Meaning, String)>,
}

/// Why a file cannot be imported as it is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Problem {
    pub message: String,
    /// The option that settles it; `None` if the file has to change.
    pub remedy: Option<Remedy>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Remedy {
    Columns,
    Queues,
    TimeZone,
    DateOrder,
    DecimalMark,
    DurationUnit,
    DurationBasis,
    Encoding,
    Sheet,
    HandleTime,
    SkipUnreadableRows,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Column {
    pub heading: String,
    pub meaning: Option<Meaning>,
    /// Its first three different values.
    pub samples: Vec<String>,
}

/// What was read from a file. With problems, it has only what was found up to them.
#[derive(Debug, Clone, Default)]
pub struct IntervalReport {
    /// The name of the text that has the table.
    pub name: String,
    pub layout: Option<Layout>,
    /// Zero for a table without headings.
    pub heading_line: usize,
    pub columns: Vec<Column>,
    pub row_count: usize,
    pub unreadable_count: usize,
    /// The first of these rows, each with its line.
    pub unreadable: Vec<(usize, String)>,
    /// The length of most intervals.
    pub interval: Millis,
    /// The zones in which times without an offset were read.
    pub local_zones: Vec<String>,
    pub queues: Vec<SourceQueue>,
    /// Whether a column that is not read divides the queues, so that their sum may mean nothing.
    pub divided: bool,
    pub problems: Vec<Problem>,
    /// What was assumed or left out.
    pub notices: Vec<String>,
}

impl Options {
    pub fn new(kind: IntervalImportKind, zone: TimeZone) -> Self {
        Self {
            kind,
            zone,
            file_zone: None,
            now: None,
            notation: Notation::default(),
            duration_unit: None,
            duration_basis: None,
            columns: Vec::new(),
            named_columns: Vec::new(),
        }
    }
}

/// The units that a user can name.
pub const DURATION_UNITS: [(&str, Unit); 5] = [
    ("seconds", Unit::Millis(1_000)),
    ("milliseconds", Unit::Millis(1)),
    ("minutes", Unit::Millis(60_000)),
    ("mm:ss", Unit::Clock(DurationFormat::MinutesSeconds)),
    ("hh:mm", Unit::Clock(DurationFormat::HoursMinutes)),
];

impl Problem {
    pub fn new(remedy: impl Into<Option<Remedy>>, message: impl Into<String>) -> Self {
        Self { message: message.into(), remedy: remedy.into() }
    }
}

impl IntervalReport {
    /// Reads the one of a file's sheets that is most like an interval report.
    pub fn read(sheets: &[Text], options: &Options) -> Self {
        let mut report = Self::default();
        if let Err(problem) = report.fill(sheets, options) {
            report.problems.push(problem);
        }
        report
    }

    fn fill(&mut self, sheets: &[Text], options: &Options) -> Result<(), Problem> {
        let mut table = Table::find(sheets, options.kind)?;
        (self.name, self.layout, self.heading_line) =
            (table.name.to_owned(), table.layout, table.heading_line);
        let mapped = table.map(options);
        self.columns = table.columns();
        if options.columns.is_empty() && mapped.is_err() && table.names_calls() {
            return Err(Problem::new(None, SINGLE_CALLS));
        }
        mapped?;
        let mut rows = RowReader::new(&table, options, ROW_COUNT_MAX + 1).read()?;
        (self.row_count, self.unreadable_count) = (rows.row_count, rows.unreadable_count);
        (self.unreadable, self.local_zones) =
            (std::mem::take(&mut rows.unreadable), std::mem::take(&mut rows.local_zones));
        if rows.row_count > ROW_COUNT_MAX {
            return Err(Problem::new(
                None,
                format!("the table has more than {ROW_COUNT_MAX} rows: split it"),
            ));
        }
        intervals::settle(&table, rows, options, self)
    }

    /// Whether a file has a column of counts and times on the grid of intervals, by its first rows.
    pub fn recognizes(file: &Text) -> bool {
        let Ok(table) = Table::find(std::slice::from_ref(file), IntervalImportKind::History) else {
            return false;
        };
        let averaged = table
            .place(Meaning::HandleTime)
            .is_some_and(|it| table.headings[it].basis == Some(Basis::Average));
        let counts = |rows: RowSet| {
            rows.rows.len() > 4 * rows.unreadable_count
                && (averaged || rows.rows.iter().any(|it| it.offered > 1.0))
        };
        let mut options = Options::new(IntervalImportKind::History, TimeZone::UTC);
        table.check().is_ok()
            && !table.names_calls()
            && [None, Some(DateOrder::Mdy)].into_iter().any(|order| {
                options.notation.date_order = order;
                RowReader::new(&table, &options, SAMPLE_ROW_COUNT)
                    .without_durations()
                    .read()
                    .is_ok_and(counts)
            })
    }
}
