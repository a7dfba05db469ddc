//! Finds the table in a file and reads its rows, each once.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::hash::{DefaultHasher, Hash, Hasher};

use super::columns::{Column, ColumnMapping, Header};
use super::documents::{Record, flatten};
use super::formats::{Format, is_yes_or_no, unknown_outcome};
use super::legs::Leg;
use super::row::Row;
use super::{CallRecords, Options, RowReport};
use crate::files::says_something;
use crate::volumes::IntervalReport;
use trunkline_tables::fault::Fault;
use trunkline_tables::notation::{Evidence, Notation};
use trunkline_tables::rows::{Field, Rows, SEPARATORS};
use trunkline_tables::text::Text;
use trunkline_tables::values::RowError;

/// The header is within this many lines of the beginning of a file.
const TITLES_MAX: usize = 100;
const NAMES_MAX: usize = 60;
/// So many calls in a row do not begin on multiples of five minutes by chance.
const INTERVAL_COUNT_MIN: usize = 48;
const INTERVALS: &str = "this is an interval report, with many calls in each row: import it on the page Forecast, or read it with \
                         `trunkline forecast`";

/// Whether a file is a table of calls.
pub(super) enum Recognized {
    Table,
    /// With the reason, for a file that is no event log either.
    No(Fault),
}

/// The legs of the tables that were read so far.
pub(super) struct Tables<'a> {
    options: &'a Options,
    legs: Vec<Leg>,
    /// How often a row is in `legs`, by its hash.
    kept: HashMap<u64, usize>,
    /// The position in `legs` of each record that has an id of its own.
    records: HashMap<String, usize>,
    /// The `--column` options that some header had, by their position.
    mapped: BTreeSet<usize>,
}

/// What is known of one file while its rows are read.
#[derive(Default)]
struct FileState {
    /// How often each row has occurred, by its hash.
    seen: HashMap<u64, usize>,
    twin_count: usize,
    early_answer_count: usize,
    unknown_outcomes: BTreeMap<String, usize>,
}

impl<'a> Tables<'a> {
    pub(super) fn new(options: &'a Options) -> Self {
        Self {
            options,
            legs: Vec::new(),
            kept: HashMap::new(),
            records: HashMap::new(),
            mapped: BTreeSet::new(),
        }
    }

    /// Reads a file if it is a table of calls.
    pub(super) fn read(&mut self, file: &Text, records: &mut CallRecords) -> Result<Recognized, Fault> {
        let fault = |line, reason| Fault { file: file.name.clone(), line: Some(line), reason };
        let header =
            |line, row: &[Field<'_>]| Header::new(row, &self.options.columns).map_err(|it| fault(line, it));
        if let Some((names, rows)) = flatten(&file.text) {
            if let [(line, Err(reason))] = &rows[..] {
                return Err(fault(*line, reason.clone()));
            }
            let header = header(1, &names)?;
            if header.missing().is_some() {
                return Err(no_table(file, Some((1, header))));
            }
            return self.read_rows(file, header, true, rows.into_iter(), records);
        }
        if !self.options.columns.iter().any(ColumnMapping::names_calls) && IntervalReport::recognizes(file) {
            return Ok(Recognized::No(Fault {
                file: file.name.clone(),
                line: None,
                reason: INTERVALS.to_owned(),
            }));
        }
        let (mut place, mut title_count) = (Rows::new(&file.text, SEPARATORS[0]), 0);
        let mut nearest: Option<(usize, Header)> = None;
        for _ in 0..TITLES_MAX {
            for separator in SEPARATORS {
                let mut rows = place.cut_at(separator);
                let Some((line, Ok(row))) = rows.next() else { continue };
                if let Some(names) = Format::implied_header(&row) {
                    // Without a header, the lines above may be damaged records: they are read, and refused.
                    let header = header(line, &names)?;
                    return self.read_rows(file, header, false, Rows::new(&file.text, separator), records);
                }
                let header = header(line, &row)?;
                if header.missing().is_none() {
                    if title_count > 0 {
                        records.report.note(&file.name, &format!("the table begins at line {line}"));
                    }
                    return self.read_rows(file, header, true, rows, records);
                }
                let rank = |it: &Header| (it.known_count(), it.names.len());
                if nearest.as_ref().is_none_or(|(_, best)| rank(best) < rank(&header)) {
                    nearest = Some((line, header));
                }
            }
            let Some((_, passed)) = place.pass_line() else { break };
            title_count += usize::from(says_something(passed));
        }
        Ok(Recognized::No(no_table(file, nearest)))
    }

    /// All legs.
    ///
    /// # Errors
    /// When `--column` names a header that no file has.
    pub(super) fn finish(self) -> Result<Vec<Leg>, String> {
        let mut mappings = self.options.columns.iter().enumerate();
        match mappings.find(|(nth, it)| !it.header.is_empty() && !self.mapped.contains(nth)) {
            Some((_, it)) => Err(format!("--column names `{}`, but no table has such a column", it.header)),
            None => Ok(self.legs),
        }
    }

    /// Reads the rows below a header. `named` is false when the header is only implied.
    fn read_rows<'t>(
        &mut self,
        file: &Text,
        mut header: Header,
        named: bool,
        rows: impl Iterator<Item = Record<Field<'t>>> + Clone,
        records: &mut CallRecords,
    ) -> Result<Recognized, Fault> {
        let fault = |line, reason| Fault { file: file.name.clone(), line: Some(line), reason };
        let notation = self.survey(&mut header, rows.clone());
        let report = &mut records.report;
        let mut unused = self.announce(file, &header, report);
        let (refused_before, read_before) =
            (report.refused.len(), report.used_count + report.duplicate_count);
        let first_leg = self.legs.len();
        let (mut state, has_local_time) = (FileState::default(), Cell::new(false));
        for (nth, (line, fields)) in rows.enumerate() {
            let fields = match fields {
                Ok(fields) if nth == 0 && named && header.take_units(&fields) => continue,
                Ok(fields) => fields,
                Err(reason) => {
                    report.refused.push(fault(line, reason));
                    continue;
                }
            };
            let row = Row {
                header: &header,
                fields: &fields,
                options: self.options,
                notation,
                has_local_time: &has_local_time,
            };
            match check_width(&row, named).and_then(|()| header.format.leg(&row)) {
                Ok(leg) => {
                    let is_new = self.keep(leg, &row, &unused, &mut state);
                    report.used_count += usize::from(is_new);
                    report.duplicate_count += usize::from(!is_new);
                }
                Err(RowError::TwoMeanings(reason)) => return Err(fault(line, reason)),
                // Exports that were joined into one file have a header each.
                Err(RowError::Unread(reason)) => match Header::new(&fields, &self.options.columns) {
                    Ok(next) if next.names == header.names => {}
                    Ok(next) if next.missing().is_none() => {
                        unused = self.announce(file, &next, report);
                        header = next;
                    }
                    _ => report.refused.push(fault(line, reason)),
                },
            }
        }
        let none_read = report.used_count + report.duplicate_count == read_before;
        if let Some(first) = report.refused.get(refused_before).filter(|_| none_read) {
            return Err(Fault {
                reason: format!("{}; no other line can be read either", first.reason),
                ..first.clone()
            });
        }
        if !unused.is_empty() && are_intervals(&header, &self.legs[first_leg..]) {
            let reason = format!(
                "{INTERVALS} (--interval-column offered=HEADER). If each row is one call, pass --column call_id=HEADER"
            );
            return Err(Fault { file: file.name.clone(), line: None, reason });
        }
        state.notes().iter().for_each(|note| report.note(&file.name, note));
        records.has_local_times |= has_local_time.get();
        Ok(Recognized::Table)
    }

    /// Looks at all rows for what a single row does not show.
    fn survey<'t>(&self, header: &mut Header, rows: impl Iterator<Item = Record<Field<'t>>>) -> Notation {
        let (mut evidence, mut yes_or_no) = (Evidence::default(), false);
        for row in rows.filter_map(|(_, row)| row.ok()) {
            let values = |column: &Column| header.places(*column).iter().filter_map(|place| row.get(*place));
            Column::TIMES.iter().flat_map(values).for_each(|it| evidence.date(it));
            Column::DURATIONS.iter().flat_map(values).for_each(|it| evidence.number(it));
            yes_or_no |= values(&Column::AnsweredAt).any(|it| it.len() <= 5 && is_yes_or_no(it));
        }
        if yes_or_no && header.format == Format::Generic {
            header.read_answer_as_outcome();
        }
        evidence.complete(self.options.notation)
    }

    /// Notes a table's format and its unused columns, and returns their positions.
    fn announce(&mut self, file: &Text, header: &Header, report: &mut RowReport) -> Vec<usize> {
        let found =
            self.options.columns.iter().enumerate().filter(|(_, it)| it.place_in(&header.names).is_some());
        self.mapped.extend(found.map(|(nth, _)| nth));
        report.note(&file.name, &format!("read as {}", header.format.title()));
        let unused = header.unused();
        if !unused.is_empty() {
            let names = list(unused.iter().map(|place| &header.names[*place]));
            report
                .note(&file.name, &format!("columns not used: {names} (--column MEANING=HEADER reads one)"));
        }
        unused
    }

    /// Keeps a leg unless it is a duplicate. Returns whether it is new.
    fn keep(&mut self, leg: Leg, row: &Row<'_>, unused: &[usize], state: &mut FileState) -> bool {
        if !leg.record_id.is_empty() {
            let place = *self.records.entry(leg.record_id.clone()).or_insert(self.legs.len());
            match self.legs.get_mut(place) {
                Some(earlier) if earlier.revision <= leg.revision => *earlier = leg,
                Some(_) => {}
                None => {
                    self.legs.push(leg);
                    return true;
                }
            }
            return false;
        }
        // Where the read columns identify no call, the others may still tell two calls apart. The ring attempts of a
        // switch differ only in their channel.
        let mut others: Vec<&str> =
            unused.iter().filter_map(|place| Some(row.fields.get(*place)?.as_ref())).collect();
        others.retain(|it| !it.is_empty() && leg.links.is_empty());
        others.sort_unstable();
        let mut hasher = DefaultHasher::new();
        (&leg, others, row.text(Column::Agent), row.text(Column::PeerChannel)).hash(&mut hasher);
        let key = hasher.finish();
        let (seen, kept) = (state.seen.entry(key).or_default(), self.kept.entry(key).or_default());
        *seen += 1;
        // Two anonymous rows of one file can be two calls of the same length in the same minute.
        let anonymous = leg.links.is_empty() && leg.customer.is_empty() && row.text(Column::Agent).is_empty();
        if *kept >= if anonymous { *seen } else { 1 } {
            return false;
        }
        state.twin_count += usize::from(*kept > 0);
        *kept += 1;
        if leg.segment.handling().is_some() {
            state.observe(&leg, row);
        }
        self.legs.push(leg);
        true
    }
}

impl FileState {
    /// Counts what has to be assumed about an answered row.
    fn observe(&mut self, leg: &Leg, row: &Row<'_>) {
        match row.header.format {
            Format::Asterisk => {
                let at_once = leg.segment.wait.0 == 0 && !leg.segment.queue.is_empty();
                self.early_answer_count += usize::from(at_once && leg.peer.is_empty());
            }
            Format::Generic => {
                if let Some(outcome) = unknown_outcome(row) {
                    *self.unknown_outcomes.entry(outcome.to_owned()).or_default() += 1;
                }
            }
            Format::FreeSwitch | Format::Vicidial | Format::AmazonConnect => {}
        }
    }

    fn notes(&self) -> Vec<String> {
        let Self { twin_count, early_answer_count, unknown_outcomes, .. } = self;
        let mut notes = Vec::new();
        if *twin_count > 0 {
            notes.push(format!(
                "rows that equal another row, but name no call, caller or agent, and count as calls: {twin_count}"
            ));
        }
        if *early_answer_count > 0 {
            notes.push(format!(
                "queue calls whose billsec may include the wait, which only the queue_log records: {early_answer_count}"
            ));
        }
        if !unknown_outcomes.is_empty() {
            notes.push(format!("outcomes read as answered calls: {}", list(unknown_outcomes.keys())));
        }
        notes
    }
}

/// Whether rows without a call, caller or agent all begin on the grid of intervals, each queue's once. A column whose heading is
/// not known then has their counts.
fn are_intervals(header: &Header, legs: &[Leg]) -> bool {
    let mut starts = BTreeSet::new();
    let mut is_interval = |it: &Leg| {
        let at = it.segment.queued_at.0;
        at % 300_000 == 0 && starts.insert((it.segment.queue.clone(), at))
    };
    header.format == Format::Generic
        && ![Column::CallId, Column::Caller, Column::Agent].into_iter().any(|it| header.has(it))
        && legs.len() >= INTERVAL_COUNT_MIN
        && legs.iter().all(&mut is_interval)
}

/// Refuses a row that is cut off, or whose values have moved because one contains the separator.
fn check_width(row: &Row<'_>, named: bool) -> Result<(), RowError> {
    let (expected, found) = (row.header.names.len(), row.fields.len());
    let needed = [Column::Talk, Column::Billsec, Column::Duration];
    let cut_off = needed.iter().flat_map(|it| row.header.places(*it)).any(|place| *place >= found);
    // VICIdial appends a lead's custom fields under a single header.
    let open_ended = !named || row.header.format == Format::Vicidial;
    if cut_off || !open_ended && row.fields.iter().skip(expected).any(|it| !it.is_empty()) {
        return Err(RowError::Unread(format!("expected {expected} fields, found {found}")));
    }
    Ok(())
}

/// Why a file is no table of calls. `nearest` is the line that comes closest to a header.
fn no_table(file: &Text, nearest: Option<(usize, Header)>) -> Fault {
    let (line, reason) = match nearest {
        _ if file.text.contains("CHAN_START") => (
            None,
            "these are Asterisk's channel events (CEL), not call records: export the CDRs or the queue_log"
                .to_owned(),
        ),
        Some((line, header)) => {
            let names = list(header.names.iter().filter(|it| !it.is_empty()));
            (Some(line), format!("{}; the columns here are {names}", header.missing().unwrap_or_default()))
        }
        None => (None, "this is neither a table of calls nor a queue_log".to_owned()),
    };
    Fault { file: file.name.clone(), line, reason }
}

fn list<'a>(names: impl Iterator<Item = &'a String>) -> String {
    let names: Vec<String> = names.map(|it| format!("`{it:.80}`")).collect();
    match names.len().saturating_sub(NAMES_MAX) {
        0 => names.join(", "),
        more => format!("{} and {more} more", names[..NAMES_MAX].join(", ")),
    }
}
