//! Reads the files of one log together: their format, their rows, and the lines to skip.

use std::collections::HashMap;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Arc;

use trunkline_model::vocabulary::Timestamp;

use crate::content::{LogContent, LoggedCall};
use crate::log::Source;
use crate::{bank, queue_log};
use trunkline_tables::fault::{Fault, Place, Unread};
use trunkline_tables::notation::{Evidence, Notation};
use trunkline_tables::rows::{Field, Rows, SEPARATORS};
use trunkline_tables::text::Text;
use trunkline_tables::values::RowError;

/// The header, or the first readable line, is within this many lines of the beginning of a file.
const TITLES_MAX: usize = 100;

enum Columns {
    Bank(bank::Columns),
    QueueLog(queue_log::Columns),
}

enum Item {
    Call(LoggedCall),
    NotOffered,
    Event(queue_log::Event),
    Nothing,
}

impl Columns {
    fn named(row: &[Field<'_>]) -> Option<Result<Self, String>> {
        let bank = bank::Columns::named(row).map(|it| it.map(Self::Bank));
        bank.or_else(|| Some(queue_log::Columns::named(row)?.map(Self::QueueLog)))
    }

    fn unnamed(row: &[Field<'_>]) -> Option<Self> {
        let bank = bank::Columns::unnamed(row).map(Self::Bank);
        bank.or_else(|| queue_log::Columns::unnamed(row).map(Self::QueueLog))
    }

    fn source(&self) -> Source {
        match self {
            Self::Bank(_) => Source::Bank,
            Self::QueueLog(_) => Source::QueueLog,
        }
    }

    /// The given notation, completed by what the dates of these rows show.
    fn notation(&self, rows: Rows<'_>, given: Notation) -> Notation {
        let place = match self {
            Self::Bank(columns) => columns.date,
            Self::QueueLog(columns) => columns.time,
        };
        let mut evidence = Evidence::default();
        for row in rows.filter_map(|(_, row)| row.ok()) {
            row.get(place).into_iter().for_each(|it| evidence.date(it));
        }
        evidence.complete(given)
    }

    fn read(&self, row: &[Field<'_>], notation: Notation) -> Result<Item, RowError> {
        Ok(match self {
            Self::Bank(columns) => columns.read(row, notation)?.map_or(Item::NotOffered, Item::Call),
            Self::QueueLog(columns) => columns.read(row, notation)?.map_or(Item::Nothing, Item::Event),
        })
    }
}

#[derive(Default)]
pub(crate) struct Files {
    /// The format and the name of the first file.
    first: Option<(Source, String)>,
    /// One list per file, in file order.
    calls: Vec<Vec<LoggedCall>>,
    events: Vec<Vec<queue_log::Event>>,
    not_offered: usize,
    /// The highest count of each row in any earlier file, by its hash.
    before: HashMap<u64, usize>,
    pub(crate) unread: Unread,
    /// Repeated rows, which count once.
    pub(crate) repeated: usize,
}

#[derive(Default)]
struct FileContent {
    calls: Vec<LoggedCall>,
    events: Vec<queue_log::Event>,
    /// How often each row is in it, by its hash.
    rows: HashMap<u64, usize>,
}

impl Files {
    /// Reads the rows of a file; an empty file adds nothing.
    pub(crate) fn read(&mut self, file: &Text, notation: Notation) -> Result<(), Fault> {
        let fault = |line, reason| Fault { file: file.name.clone(), line, reason };
        let begins = begins(&file.text).map_err(|(line, reason)| fault(Some(line), reason))?;
        let Some(TableStart { mut columns, rows, titles }) = begins else { return Ok(()) };
        let (kind, first) = self.first.get_or_insert_with(|| (columns.source(), file.name.clone()));
        if *kind != columns.source() {
            let reason = format!("this is a log of another kind than {first}: replay one kind at a time");
            return Err(fault(None, reason));
        }
        for line in titles {
            self.unread.lines += 1;
            self.unread.add(fault(Some(line), "this stands above the names of the columns".to_owned()));
        }
        let notation = columns.notation(rows.clone(), notation);
        let name: Arc<str> = file.name.as_str().into();
        let (mut kept, mut good, mut wrong) = (FileContent::default(), 0, None);
        for (line, row) in rows {
            self.unread.lines += 1;
            let item = match &row {
                Ok(row) => columns.read(row, notation),
                Err(reason) => Err(RowError::Unread(reason.clone())),
            };
            match item {
                Ok(item) => {
                    good += 1;
                    self.take(
                        item,
                        row.as_deref().unwrap_or_default(),
                        Place { file: name.clone(), line },
                        &mut kept,
                    );
                }
                Err(RowError::TwoMeanings(reason)) => return Err(fault(Some(line), reason)),
                // Concatenated files have header rows in the middle.
                Err(RowError::Unread(reason)) => match row.as_deref().ok().and_then(Columns::named) {
                    Some(Ok(other)) if other.source() == columns.source() => columns = other,
                    _ => {
                        let fault = fault(Some(line), reason);
                        wrong.get_or_insert_with(|| fault.clone());
                        self.unread.add(fault);
                    }
                },
            }
        }
        if let (0, Some(wrong)) = (good, wrong) {
            return Err(Fault {
                reason: format!("{}; no other line can be read either", wrong.reason),
                ..wrong
            });
        }
        for (row, count) in kept.rows {
            let before = self.before.entry(row).or_insert(0);
            *before = count.max(*before);
        }
        self.calls.push(kept.calls);
        self.events.push(kept.events);
        Ok(())
    }

    /// Stores a row's content. A row that is in several files counts as often as in the file that has it most often.
    fn take(&mut self, item: Item, row: &[Field<'_>], place: Place, kept: &mut FileContent) {
        let mut hasher = DefaultHasher::new();
        match &item {
            Item::Nothing => return,
            Item::Event(event) => event.hash(&mut hasher),
            Item::Call(_) | Item::NotOffered => row.hash(&mut hasher),
        }
        let row = hasher.finish();
        let count = kept.rows.entry(row).or_insert(0);
        *count += 1;
        let copy = *count > 1 && matches!(&item, Item::Event(event) if event.what.happens_once());
        if copy || self.before.get(&row).is_some_and(|before| *count <= *before) {
            self.repeated += 1;
            return;
        }
        match item {
            Item::Call(call) => kept.calls.push(LoggedCall { place, ..call }),
            Item::Event(event) => kept.events.push(queue_log::Event { place, ..event }),
            Item::NotOffered => self.not_offered += 1,
            Item::Nothing => {}
        }
    }

    /// The combined content; `None` if all files are empty.
    pub(crate) fn told(self) -> Option<(Source, LogContent)> {
        let source = self.first?.0;
        let told = match source {
            Source::Bank => {
                let calls = in_order(self.calls, |call| call.at);
                LogContent { calls, not_offered: self.not_offered, ..LogContent::default() }
            }
            Source::QueueLog => queue_log::tell(in_order(self.events, |event| event.at)),
        };
        Some((source, told))
    }
}

/// Restores the order in which rows were written, whatever the order of the files and of their lines: databases export the
/// newest first.
fn in_order<T>(mut files: Vec<Vec<T>>, at: impl Fn(&T) -> Timestamp) -> Vec<T> {
    for file in &mut files {
        let steps = file.windows(2).map(|pair| at(&pair[1]).cmp(&at(&pair[0])) as i64);
        if steps.sum::<i64>() < 0 {
            file.reverse();
        }
    }
    files.sort_by_key(|file| file.first().map(&at));
    let mut all: Vec<T> = files.into_iter().flatten().collect();
    all.sort_by_key(at);
    all
}

/// Whether a file is empty, a `queue_log` or a table of the Anonymous Bank.
pub(crate) fn recognizes(file: &Text) -> bool {
    begins(&file.text).is_ok()
}

/// Where the rows of a text begin.
struct TableStart<'a> {
    columns: Columns,
    rows: Rows<'a>,
    /// Lines above the header.
    titles: Vec<usize>,
}

/// Detects a text's separator and columns; `None` if it is empty. Errors include their line.
fn begins(text: &str) -> Result<Option<TableStart<'_>>, (usize, String)> {
    let mut place = Rows::new(text, SEPARATORS[0]);
    let mut titles = Vec::new();
    for _ in 0..TITLES_MAX {
        for separator in SEPARATORS {
            let mut rows = place.cut_at(separator);
            let Some((line, Ok(row))) = rows.next() else { continue };
            match Columns::named(&row) {
                Some(Ok(columns)) => return Ok(Some(TableStart { columns, rows, titles })),
                Some(Err(reason)) => return Err((line, reason)),
                None => {}
            }
            // The lines above are read like the rest, and each reports its own error.
            if let Some(columns) = Columns::unnamed(&row) {
                let rows = Rows::new(text, separator);
                return Ok(Some(TableStart { columns, rows, titles: Vec::new() }));
            }
        }
        match place.pass_line() {
            Some((line, passed)) if says_something(passed) => titles.push(line),
            Some(_) => {}
            None => break,
        }
    }
    match titles.first() {
        None => Ok(None),
        Some(line) => Err((
            *line,
            "this is neither a line of Asterisk's queue_log, like `1700000160|1700000155.1|sales|NONE|ENTERQUEUE||1555|1`, \
             nor a row with the names of a table's columns"
                .to_owned(),
        )),
    }
}

/// Whether a line is neither empty nor a spreadsheet's separator declaration.
pub(crate) fn says_something(line: &str) -> bool {
    !line.starts_with("sep=")
        && line.contains(|it: char| !it.is_whitespace() && it != '"' && !SEPARATORS.contains(&it))
}
