//! An uploaded file as a table: its separator, its header and its rows. Everything but [`Batches`] blocks.

use std::ops::ControlFlow;
use std::sync::Arc;

use sha2::{Digest as _, Sha256};
use tokio::sync::mpsc;
use tokio::task::JoinHandle;
use tonic::Status;
use trunkline_dialler_api::v1::{ListColumn, ListFormat};
use trunkline_dialler_rules::list::{
    COLUMN_COUNT_MAX, ColumnRole, Columns, ROW_COUNT_MAX, TableStart, may_have_address,
};
use trunkline_model::vocabulary::DialPlan;
use trunkline_tables::stream::{NumberedRow, StreamError, StreamOptions, read_rows};
use trunkline_tables::text::{Text, encoding};

use super::uploads::UploadedFile;
use super::{disk_failed, invalid};

/// The header is among this many first rows.
const HEAD_ROW_COUNT: usize = 50;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum FileKind {
    CallList,
    DoNotCall,
}

/// A file whose table was found.
pub(super) struct ListFile {
    file: Arc<UploadedFile>,
    kind: FileKind,
    format: ListFormat,
    separator: char,
    header_line: usize,
    pub columns: Columns,
    pub sheets: Vec<String>,
}

impl ListFile {
    /// Finds separator and header. `format` has its country already.
    pub fn open(file: Arc<UploadedFile>, kind: FileKind, format: &ListFormat) -> Result<Self, Status> {
        let chosen = chosen_roles(format)?;
        if !format.encoding.is_empty() && encoding(&format.encoding).is_none() {
            let message = format!("`{}` is no code page: expected one such as windows-1252", format.encoding);
            return Err(invalid("UNKNOWN_ENCODING", message));
        }
        let (format, columns) = (format.clone(), Columns::new(&[], &[]));
        let mut this =
            Self { file, kind, format, separator: ',', header_line: 0, columns, sheets: Vec::new() };
        let find = if kind == FileKind::DoNotCall { TableStart::of_do_not_call } else { TableStart::find };
        let mut best: Option<(_, char, TableStart)> = None;
        for separator in Text::SEPARATORS {
            this.separator = separator;
            let mut head = Vec::new();
            this.sheets = this.read(&mut |(line, cells)| {
                head.extend(cells.map(|cells| (line, cells)));
                if head.len() < HEAD_ROW_COUNT { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
            })?;
            let Some(start) = find(&head, &this.format.country, &chosen) else { continue };
            let rank = start.rank(&head);
            if best.as_ref().is_none_or(|(best, ..)| *best < rank) {
                best = Some((rank, separator, start));
            }
            if !this.sheets.is_empty() {
                break;
            }
        }
        let (_, separator, start) = best.ok_or_else(|| invalid("EMPTY_LIST", "the file has no rows"))?;
        Ok(Self { separator, header_line: start.header_line, columns: start.columns, ..this })
    }

    /// Gives the rows below the header to `each`. Headers of further files that were joined to the first are left out.
    /// Of a do-not-call file, it also gives the rows above the header that are more than titles.
    pub fn rows(&self, mut each: impl FnMut(NumberedRow) -> ControlFlow<()>) -> Result<(), Status> {
        let mut header = None;
        let read = self.read(&mut |(line, cells)| {
            let is_no_title = || {
                self.kind == FileKind::DoNotCall
                    && cells.as_ref().map_or(true, |it| may_have_address(it, &self.format.country))
            };
            if line == self.header_line {
                header = cells.ok();
            } else if (line > self.header_line || is_no_title())
                && (header.is_none() || cells.as_ref().ok() != header.as_ref())
            {
                return each((line, cells));
            }
            ControlFlow::Continue(())
        });
        read.map(drop)
    }

    /// Converts the rows on a thread of its own, ahead of the caller.
    pub fn batches<T: Send + 'static>(
        self,
        len: usize,
        convert: impl Fn(NumberedRow) -> Option<T> + Send + 'static,
    ) -> Batches<T> {
        let (sender, full) = mpsc::channel(1);
        let last = tokio::task::spawn_blocking(move || {
            let mut batch = Vec::new();
            self.rows(|row| {
                batch.extend(convert(row));
                let closed = batch.len() == len && sender.blocking_send(std::mem::take(&mut batch)).is_err();
                if closed { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
            })?;
            Ok(batch)
        });
        Batches { full, last: Some(last) }
    }

    /// The sheets with rows that would be left out because the request names none.
    pub fn unnamed_sheets(&self) -> Vec<&str> {
        let has_rows = |sheet: &&str| {
            let (options, mut found) =
                (StreamOptions { encoding: None, separator: self.separator, sheet }, false);
            let read = read_rows(&self.file.0, options, &mut |_| {
                found = true;
                ControlFlow::Break(())
            });
            found || read.is_err()
        };
        self.sheets
            .iter()
            .skip(1)
            .map(String::as_str)
            .filter(|_| self.format.sheet.is_empty())
            .filter(has_rows)
            .collect()
    }

    /// How it is read, with every column.
    pub fn format(&self) -> ListFormat {
        let named = self.columns.names.iter().zip(&self.columns.roles);
        let columns = named
            .map(|(name, role)| ListColumn { name: name.clone(), role: role.as_str().to_owned() })
            .collect();
        ListFormat { columns, ..self.format.clone() }
    }

    /// Reads the whole file, so that a damaged or overlong one is refused before any row is stored. Gives the number of rows, and
    /// a hash of their lines, cells, columns and country, which encoding and separator do not change.
    pub fn survey(&self) -> Result<(u64, Vec<u8>), Status> {
        let (mut row_count, mut hash) = (0, Sha256::new());
        self.rows(|(line, cells)| {
            row_count += 1;
            // Empty cells at the end do not count: a workbook has none.
            hash.update(format!(
                "{line}:{}\u{1e}",
                cells.unwrap_or_default().join("\u{1f}").trim_end_matches('\u{1f}')
            ));
            if row_count > ROW_COUNT_MAX { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        })?;
        let roles: Vec<&str> = self.columns.roles.iter().map(|it| it.as_str()).collect();
        hash.update([self.format.country.clone(), roles.join(","), self.columns.names.join("\n")].join("\n"));
        match row_count {
            0 => Err(invalid("EMPTY_LIST", "the file has no rows below its header")),
            1..=ROW_COUNT_MAX => Ok((row_count, hash.finalize().to_vec())),
            _ => Err(invalid(
                "LIST_TOO_LARGE",
                format!("a list has at most {ROW_COUNT_MAX} rows: split the file"),
            )),
        }
    }

    fn read(&self, each: &mut dyn FnMut(NumberedRow) -> ControlFlow<()>) -> Result<Vec<String>, Status> {
        let (encoding, sheet) = (encoding(&self.format.encoding), self.format.sheet.as_str());
        let options = StreamOptions { encoding, separator: self.separator, sheet };
        read_rows(&self.file.0, options, each).map_err(|error| match error {
            StreamError::Io(error) => disk_failed(&error),
            StreamError::Encoding { .. } => invalid("WRONG_ENCODING", error.to_string()),
            StreamError::Format(reason) => invalid("UNREADABLE_LIST", reason),
        })
    }
}

pub(super) struct Batches<T> {
    full: mpsc::Receiver<Vec<T>>,
    last: Option<JoinHandle<Result<Vec<T>, Status>>>,
}

impl<T> Batches<T> {
    pub async fn next(&mut self) -> Result<Option<Vec<T>>, Status> {
        if let Some(batch) = self.full.recv().await {
            return Ok(Some(batch));
        }
        let Some(last) = self.last.take() else { return Ok(None) };
        last.await.map_err(|error| Status::internal(error.to_string()))?.map(Some)
    }
}

/// A request's format with its own country, or else with `usual`.
pub(super) fn with_country(format: Option<ListFormat>, usual: Option<&str>) -> Result<ListFormat, Status> {
    let format = format.unwrap_or_default();
    match format.country.to_uppercase() {
        code if code.is_empty() => Ok(ListFormat { country: usual.unwrap_or_default().to_owned(), ..format }),
        country if DialPlan::of_country(&country).is_some() => Ok(ListFormat { country, ..format }),
        code => Err(invalid(
            "UNKNOWN_COUNTRY",
            format!("`{code:.20}` is no country: expected a code such as DE or GB"),
        )),
    }
}

pub(super) fn chosen_roles(format: &ListFormat) -> Result<Vec<(String, ColumnRole)>, Status> {
    let known = || ColumnRole::ALL.map(ColumnRole::as_str).join(", ");
    let role = |word: &str| {
        ColumnRole::parse(word).ok_or_else(|| {
            invalid("UNKNOWN_ROLE", format!("`{word}` is no role: expected one of {}", known()))
        })
    };
    format.columns.iter().map(|it| Ok((it.name.clone(), role(&it.role)?))).collect()
}

/// Why a list with these columns cannot be imported.
pub(super) fn obstacle(columns: &Columns, format: &ListFormat, by_email: bool) -> Option<String> {
    let names = columns.names.iter().take(20).map(|it| format!("`{it:.40}`")).collect::<Vec<_>>().join(", ");
    let has_name = |name: &str| columns.names.iter().any(|it| it.to_lowercase() == name.to_lowercase());
    let needed = if by_email { ColumnRole::Email } else { ColumnRole::Number };
    if columns.names.len() > COLUMN_COUNT_MAX {
        Some(format!("a list has at most {COLUMN_COUNT_MAX} columns, and this has {}", columns.names.len()))
    } else if let Some(missing) = format.columns.iter().find(|it| !has_name(&it.name)) {
        Some(format!("there is no column `{}`, only {names}", missing.name))
    } else if !columns.has(needed) {
        Some(format!("no column has the role `{}`: choose one of {names}", needed.as_str()))
    } else if columns.roles.iter().filter(|it| **it == ColumnRole::Key).count() > 1 {
        Some("several columns have the role `key`: give all but one the role `other`".to_owned())
    } else {
        None
    }
}
