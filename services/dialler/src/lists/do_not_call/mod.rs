//! Imports do-not-call files. Their numbers are barred as they are read, and stay so if the import breaks off.

mod api;

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use parking_lot::Mutex;
use tonic::{Code, Status};
use trunkline_dialler_api::v1 as pb;
use trunkline_dialler_rules::list::{ColumnRole, RowRefusal, RowRules, remark_text};
use trunkline_dialler_rules::{DoNotCallList, DoNotCallPreview, DoNotCallRow, Index, LeadKeys, hex};
use trunkline_model::facts::campaigns::{DoNotCallFile, DoNotCallFileState, RowFate};
use trunkline_proto::convert::campaigns::do_not_call_file;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_tables::stream::NumberedRow;

use super::file::{FileKind, ListFile, obstacle, with_country};
use super::import::{check_room, check_title};
use super::preview::{COUNTED_ROW_COUNT, SHOWN_ROW_COUNT};
use super::{ListApi, blocking, invalid};
use crate::port::{Port, refused};

const LISTED_FILE_COUNT: usize = 20;
/// The rows for which the keys are fetched once.
const BATCH_ROW_COUNT: usize = 2_000;
/// The rows of one command. Ticks run between commands.
const COMMAND_ROW_COUNT: usize = 200;

/// The imports of this process by file: `None` while one runs, and then the cause if it has failed.
pub(super) type FileImports = Mutex<BTreeMap<String, Option<String>>>;

impl ListApi {
    fn summary(&self, (port, list): &(Port, DoNotCallList)) -> Result<pb::DoNotCallSummary, Status> {
        // Held while the rows are read, so that no import begins or ends between the two.
        let own = self.do_not_call_imports.lock();
        let shown = |file: &DoNotCallFile| {
            let cause = own.get(&file.file_id).map_or(Some("the dialler was restarted"), Option::as_deref);
            let cause = cause.filter(|_| file.state == DoNotCallFileState::Importing);
            let error = cause.map(|it| {
                format!(
                    "the import broke off after {} rows ({it}): import the same file again",
                    file.read_count
                )
            });
            pb::DoNotCallImport { file: do_not_call_file(file), error: error.unwrap_or_default() }
        };
        port.read(|index| pb::DoNotCallSummary {
            entry_count: index.entry_count(list),
            imports: index.do_not_call_files(list, LISTED_FILE_COUNT).iter().map(shown).collect(),
        })
    }

    async fn import_file(
        &self,
        (port, list): (Port, DoNotCallList),
        request: pb::ImportDoNotCallFileRequest,
    ) -> Result<pb::ImportDoNotCallFileResponse, Status> {
        check_title(&request.title)?;
        let country = port.context().with_directory(|directory, now| list.usual_country(directory, now));
        let format = with_country(request.format, country)?;
        let file =
            self.open(list.company_id.as_ref(), &request.upload_id, FileKind::DoNotCall, &format).await?;
        let (others, file) = blocking(move || Ok((file.unnamed_sheets().join(", "), file))).await?;
        let several =
            format!("further sheets have rows ({others:.200}): name a sheet, and import each in turn");
        let obstacle = obstacle(&file.columns, &format, file.columns.has(ColumnRole::Email))
            .or((!others.is_empty()).then_some(several));
        let (now, keys) = (port.context().platform.clock.now(), port.list_keys(&list).await?);
        let rules = RowRules { columns: file.columns.clone(), country: format.country, by_email: false, now };
        if request.dry_run {
            let tried =
                blocking(move || port.read(|index| preview(index, &list, &file, &rules, &*keys))?).await?;
            let preview = Some(pb::DoNotCallPreview { obstacle: obstacle.unwrap_or_default(), ..tried });
            return Ok(pb::ImportDoNotCallFileResponse { file_id: String::new(), preview });
        }
        obstacle.map_or(Ok(()), |why| Err(invalid("UNUSABLE_COLUMNS", why)))?;
        let ((row_count, hash), file) = blocking(move || Ok((file.survey()?, file))).await?;
        // Keyed, because the plain hash of a short file would give its numbers away.
        let file_id = keys.digest(&format!("file {list} {}", hex(&hash, hash.len())));
        self.note_import(&file_id)?;
        self.uploads.forget(&request.upload_id);
        let (import, imports) =
            (FileImport { port, list, file_id: file_id.clone() }, self.do_not_call_imports.clone());
        let (sender, begun) = tokio::sync::oneshot::channel();
        // A client that goes away must not leave the import noted as running.
        tokio::spawn(async move {
            let mut result = import.begin(request.title, row_count).await;
            drop(sender.send(result.clone()));
            if result.is_ok() {
                result = Box::pin(import.store(file, rules)).await;
            }
            // NOT_FOUND says that the file was undone meanwhile.
            if let Some(status) = result.err().filter(|it| it.code() != Code::NotFound) {
                tracing::warn!(
                    file_id = import.file_id,
                    cause = status.message(),
                    "the import of a do-not-call file broke off"
                );
                imports.lock().insert(import.file_id, Some(status.message().to_owned()));
            } else {
                imports.lock().remove(&import.file_id);
            }
        });
        begun.await.map_err(|error| Status::internal(error.to_string()))??;
        Ok(pb::ImportDoNotCallFileResponse { file_id, preview: None })
    }

    fn note_import(&self, file_id: &str) -> Result<(), Status> {
        let mut imports = self.do_not_call_imports.lock();
        if imports.get(file_id) == Some(&None) {
            return Err(status_of(
                RejectionKind::FailedPrecondition,
                "IMPORT_RUNNING",
                "this file is being imported already",
            ));
        }
        check_room(imports.values().filter(|it| it.is_none()).count())?;
        imports.insert(file_id.to_owned(), None);
        Ok(())
    }
}

#[derive(Clone)]
struct FileImport {
    port: Port,
    list: DoNotCallList,
    file_id: String,
}

impl FileImport {
    async fn begin(&self, title: String, row_count: u64) -> Result<(), Status> {
        let Self { port, list, file_id } = self.clone();
        Ok(port.run(move |it| it.begin_file(&list, file_id, title, row_count)).await?)
    }

    async fn store(&self, file: ListFile, rules: RowRules) -> Result<(), Status> {
        let mut batches = file.batches(BATCH_ROW_COUNT, move |row| Some(read_row(&rules, &row)));
        let owner = self.port.without_journal_wait();
        while let Some(batch) = batches.next().await? {
            let keys = self.port.list_keys(&self.list).await?;
            for rows in batch.chunks(COMMAND_ROW_COUNT) {
                let (Self { list, file_id, .. }, rows, keys) = (self.clone(), rows.to_vec(), keys.clone());
                owner
                    .try_run(move |it| it.add_file_rows(&list, &file_id, &rows, &*keys))
                    .await?
                    .map_err(refused)?;
            }
        }
        let Self { port, list, file_id } = self.clone();
        port.journaled_eventually().await?;
        port.decide(move |it| it.finish_file(&list, &file_id)).await
    }
}

fn read_row(rules: &RowRules, (line, cells): &NumberedRow) -> DoNotCallRow {
    match cells {
        Ok(cells) => rules.read_do_not_call(*line as u64, cells),
        Err(_) => DoNotCallRow {
            line_number: *line as u64,
            addresses: Vec::new(),
            refusal: Some(RowRefusal::OpenQuote),
        },
    }
}

fn preview(
    index: Index<'_>,
    list: &DoNotCallList,
    file: &ListFile,
    rules: &RowRules,
    keys: &dyn LeadKeys,
) -> Result<pb::DoNotCallPreview, Status> {
    let (mut tried, mut shown) = (DoNotCallPreview::default(), pb::DoNotCallPreview::default());
    file.rows(|cells| {
        shown.more = tried.counts.row_count == COUNTED_ROW_COUNT as u64;
        if shown.more {
            return ControlFlow::Break(());
        }
        let row = read_row(rules, &cells);
        tried.add(index, list, &row, keys);
        let DoNotCallFile { row_count, unreadable_count, ref unreadable_rows, .. } = tried.counts;
        let (fate, remark, listed) = match row.refusal {
            Some(it) => (RowFate::Refused, it.as_str(), unreadable_count == unreadable_rows.len() as u64),
            None => (RowFate::Taken, "", row_count - unreadable_count <= SHOWN_ROW_COUNT as u64),
        };
        shown.rows.extend(listed.then(|| pb::LeadRow {
            line_number: row.line_number,
            fate: fate.as_str().to_owned(),
            remark: remark.to_owned(),
            remark_text: remark_text(remark).to_owned(),
            cells: cells.1.ok().filter(|_| row.refusal != Some(RowRefusal::TooLong)).unwrap_or_default(),
            numbers: row.addresses,
            ..pb::LeadRow::default()
        }));
        ControlFlow::Continue(())
    })?;
    Ok(pb::DoNotCallPreview {
        format: Some(file.format()),
        sheets: file.sheets.clone(),
        counts: do_not_call_file(&tried.counts),
        ..shown
    })
}
