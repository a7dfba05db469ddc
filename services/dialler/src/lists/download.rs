//! Sends a table as a file while it is being written.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::Read as _;
use std::path::Path;

use bytes::Bytes;
use futures::StreamExt as _;
use futures::stream::BoxStream;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::Status;
use trunkline_exports::{Format, Table, TableFile, TranslatedTable, Translation, Value};
use trunkline_model::vocabulary::CompanyId;

use super::{disk_failed, invalid};
use crate::port::Port;

const PART_BYTES: u64 = 256 * 1024;
/// Parts that wait for a slow client.
const PART_COUNT_MAX: usize = 4;

#[derive(Default)]
pub(crate) struct FilePart {
    pub content: Bytes,
    pub content_type: String,
    pub file_name: String,
}

/// The words and names of a file for people. A file for software has none, and keeps its codes and ids.
#[derive(Default)]
pub(crate) struct FileWording {
    pub translation: Option<Translation>,
    /// By rule set id or wrap-up code.
    names: BTreeMap<String, String>,
}

impl FileWording {
    pub fn new(language: &str, format: &str) -> Result<Self, Status> {
        let translation = Translation::requested(include_str!("translations.tsv"), language, format);
        Ok(Self {
            translation: translation.map_err(|it| invalid(it.reason(), it.to_string()))?,
            ..Self::default()
        })
    }

    pub fn with_names(mut self, port: &Port, company_id: &CompanyId) -> Self {
        port.context().with_directory(|directory, now| {
            let codes = directory.names_about_company(company_id, now).wrap_up_codes;
            self.names.extend(codes.into_iter().map(|it| (it.code, it.meaning)));
            self.names.extend(
                directory.rule_sets(now).iter().map(|it| (it.rule_set_id.to_string(), it.title.clone())),
            );
        });
        self
    }

    /// A reader finds a lead by its list and line.
    pub fn layout(&self, table: Table) -> TranslatedTable {
        TranslatedTable::new(table, self.translation.clone(), &["lead_id", "attempt_id"])
    }

    pub fn word(&self, column: &str, code: &str) -> Option<&'static str> {
        self.translation.as_ref()?.code(column, code)
    }

    pub fn name<'a>(&'a self, id: &'a str) -> &'a str {
        self.either(id, self.names.get(id).map_or("", String::as_str))
    }

    pub fn either<'a>(&self, for_software: &'a str, for_people: &'a str) -> &'a str {
        if self.translation.is_none() || for_people.is_empty() { for_software } else { for_people }
    }

    pub fn joined<'a>(&self, parts: impl Iterator<Item = &'a str>) -> Value {
        Value::text(parts.collect::<Vec<_>>().join(self.either(" ", "; ")))
    }
}

/// A file being written and sent. Its methods block.
pub(crate) struct Download {
    table: TableFile,
    layout: TranslatedTable,
    /// The same file, as far as it was sent. It has no name any more, so nothing stays on the disk.
    written: File,
    parts: mpsc::Sender<Result<FilePart, Status>>,
}

impl Download {
    /// Runs `write` on a thread of its own, with a file at `path`. The first part has only the name, and comes at once.
    pub fn start(
        path: &Path,
        (name, format): (&str, &str),
        layout: TranslatedTable,
        write: impl FnOnce(&mut Self) -> Result<(), Status> + Send + 'static,
    ) -> Result<BoxStream<'static, Result<FilePart, Status>>, Status> {
        let known =
            Format::parse(if format.is_empty() { "csv" } else { format }).filter(|it| *it != Format::Parquet);
        let format =
            known.ok_or_else(|| invalid("UNKNOWN_FORMAT", "format is csv, csv_spreadsheet or xlsx"))?;
        let table =
            TableFile::create(path, format, layout.table.clone()).map_err(|error| disk_failed(&error))?;
        let written = File::open(path).and_then(|it| std::fs::remove_file(path).map(|()| it));
        let (parts, receiver) = mpsc::channel(PART_COUNT_MAX);
        let mut download = Self {
            table,
            layout,
            written: written.map_err(|error| disk_failed(&error))?,
            parts: parts.clone(),
        };
        tokio::task::spawn_blocking(move || {
            if let Err(status) = write(&mut download).and_then(|()| download.finish()) {
                // The client may have gone.
                let _ = parts.blocking_send(Err(status));
            }
        });
        let (content_type, file_name) =
            (format.media_type().to_owned(), format!("{name}.{}", format.extension()));
        let head = FilePart { content_type, file_name, ..FilePart::default() };
        Ok(futures::stream::iter([Ok(head)]).chain(ReceiverStream::new(receiver)).boxed())
    }

    /// Appends a row, and now and then sends what has reached the file.
    pub fn row(&mut self, row: Vec<Value>) -> Result<(), Status> {
        self.table.write(&self.layout.row(row)).map_err(|error| disk_failed(&error))?;
        if self.table.row_count().is_multiple_of(1_000) { send(&self.written, &self.parts) } else { Ok(()) }
    }

    fn finish(self) -> Result<(), Status> {
        self.table.finish().map_err(|error| disk_failed(&error))?;
        send(&self.written, &self.parts)
    }
}

fn send(file: &File, parts: &mpsc::Sender<Result<FilePart, Status>>) -> Result<(), Status> {
    while !parts.is_closed() {
        let mut content = Vec::new();
        if file.take(PART_BYTES).read_to_end(&mut content).map_err(|error| disk_failed(&error))? == 0 {
            return Ok(());
        }
        let _ = parts.blocking_send(Ok(FilePart { content: content.into(), ..FilePart::default() }));
    }
    Err(Status::cancelled("the client has gone"))
}
