//! The options of the commands that read tables and CDRs.

use std::path::PathBuf;

use clap::Args;
use jiff::tz::TimeZone;
use trunkline_replay::cdr::{CallRecords, ColumnMapping, Options, RepeatedHour};
use trunkline_tables::duration::DurationFormat;
use trunkline_tables::notation::{DateOrder, DecimalMark, Notation};
use trunkline_tables::text::{Text, encoding};

use crate::Failure;

/// How a file is written.
#[derive(Args)]
pub(crate) struct NotationArgs {
    /// The code page of files that are not in Unicode, for example windows-1252 or shift_jis.
    #[arg(long, value_name = "NAME", value_parser = known_encoding)]
    pub encoding: Option<&'static str>,
    /// The order in dates such as 03/02/2026, when no date of the file shows it: dmy, mdy or ymd.
    #[arg(long, value_name = "ORDER", value_parser = date_order)]
    date_order: Option<DateOrder>,
    /// The mark before a fraction, which settles numbers such as 1.500: point or comma.
    #[arg(long, value_name = "MARK", value_parser = decimal_mark)]
    decimal_mark: Option<DecimalMark>,
}

/// How CDRs are read.
#[derive(Args)]
pub(crate) struct CdrArgs {
    /// Read a column whose header is not known, as in --column talk=Gesprächszeit. May be repeated; `hold=` ignores a column.
    ///
    /// Meanings: call_id, date, start, queued_at, answered_at, end, wait, ring, talk, billsec, duration, hold, wrap_up, queue, agent,
    /// outcome, abandoned, result, caller, direction.
    #[arg(long, value_name = "MEANING=HEADER")]
    column: Vec<ColumnMapping>,
    /// What a duration such as 2:30 means: mm:ss or hh:mm.
    #[arg(long, value_name = "FORMAT", value_parser = duration_format)]
    duration_format: Option<DurationFormat>,
    /// Which occurrence a local time means that occurs twice when daylight saving time ends: first or second.
    #[arg(long, value_name = "WHICH", value_parser = repeated_hour)]
    repeated_hour: Option<RepeatedHour>,
    #[command(flatten)]
    notation: NotationArgs,
}

impl NotationArgs {
    pub(crate) fn notation(&self) -> Notation {
        Notation { date_order: self.date_order, decimal_mark: self.decimal_mark }
    }
}

impl CdrArgs {
    pub(crate) fn notation(&self) -> Notation {
        self.notation.notation()
    }

    /// Opens the files; a workbook gives a text for each sheet.
    pub(crate) fn open(&self, paths: &[PathBuf]) -> Result<Vec<Text>, Failure> {
        let encoding = self.notation.encoding.and_then(encoding);
        let files = paths.iter().map(|path| Text::open_sheets(path, encoding)).collect::<Result<Vec<_>, _>>();
        Ok(files.map_err(|fault| Failure::world(fault.to_string()))?.into_iter().flatten().collect())
    }

    /// Reads the calls of the files. Times without an offset are in `zone`.
    pub(crate) fn read(&self, files: &[Text], zone: &TimeZone) -> Result<CallRecords, Failure> {
        let options = Options {
            zone: zone.clone(),
            notation: self.notation.notation(),
            duration_format: self.duration_format,
            repeated_hour: self.repeated_hour,
            columns: self.column.clone(),
        };
        CallRecords::read(files, &options).map_err(|fault| Failure::world(fault.to_string()))
    }
}

pub(crate) fn time_zone(name: &str) -> Result<TimeZone, Failure> {
    TimeZone::get(name).map_err(|_| Failure::usage(format!("`{name}` is not a time zone")))
}

fn known_encoding(name: &str) -> Result<&'static str, String> {
    let known = encoding(name).map(|it| it.name());
    known.ok_or_else(|| {
        "this code page is not known; try windows-1252, iso-8859-2, windows-1251, shift_jis or gbk".to_owned()
    })
}

fn date_order(text: &str) -> Result<DateOrder, String> {
    choice(text, &DateOrder::NAMES)
}

fn decimal_mark(text: &str) -> Result<DecimalMark, String> {
    choice(text, &DecimalMark::NAMES)
}

fn duration_format(text: &str) -> Result<DurationFormat, String> {
    choice(text, &[("mm:ss", DurationFormat::MinutesSeconds), ("hh:mm", DurationFormat::HoursMinutes)])
}

fn repeated_hour(text: &str) -> Result<RepeatedHour, String> {
    choice(text, &[("first", RepeatedHour::First), ("second", RepeatedHour::Second)])
}

pub(crate) fn choice<T: Copy>(text: &str, choices: &[(&str, T)]) -> Result<T, String> {
    let chosen = choices.iter().find(|(name, _)| name.eq_ignore_ascii_case(text)).map(|(_, it)| *it);
    chosen.ok_or_else(|| {
        format!("expected {}", choices.iter().map(|(name, _)| *name).collect::<Vec<_>>().join(" or "))
    })
}
