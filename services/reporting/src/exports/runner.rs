//! Writes and delivers what is due.

use std::ops::ControlFlow;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use tokio::task::JoinSet;
use trunkline_exports::{TableFile, Value, WriteError, Written};
use trunkline_model::vocabulary::CompanyId;
use trunkline_reporting_rules::StepSpan;
use trunkline_runtime::error_chain;
use trunkline_runtime::files::rename_into_place;
use trunkline_runtime::retry::Backoff;
use trunkline_runtime::shutdown::Shutdown;

use super::amounts::{BillingClient, ContactAmounts};
use super::layout::Layout;
use super::queue::{Due, ExportQueue, Progress};
use super::record::{ExportRecord, ExportRequest, ExportTable};
use super::source::{ExportFailure, Source};
use super::tables;
use super::targets::Targets;

/// The interval for checking whether reports have caught up, and for retrying after a disk error.
const AGAIN_AFTER: Duration = Duration::from_secs(1);
/// The pause of an export that could not read a cell.
const CELL_PAUSE: Duration = Duration::from_secs(5);

/// Runs until shutdown. Files that are incomplete by then are restarted at the next start.
pub(super) async fn run(
    desk: Arc<ExportQueue>,
    source: Arc<dyn Source>,
    billing: BillingClient,
    targets: Arc<Targets>,
    shutdown: Shutdown,
) {
    let (mut writers, mut couriers) = (JoinSet::new(), JoinSet::new());
    let mut under_way: Vec<Arc<Progress>> = Vec::new();
    let clock = desk.clock();
    while !shutdown.is_begun() {
        let due = if source.has_caught_up() { due(&desk).await } else { None };
        let looked = due.is_some();
        let Due { write, deliver, next_at } = due.unwrap_or_default();
        under_way.retain(|it| Arc::strong_count(it) > 1);
        for (record, progress) in write {
            under_way.push(progress.clone());
            writers.spawn(write_one(
                desk.clone(),
                source.clone(),
                billing.clone(),
                record,
                progress,
                shutdown.clone(),
            ));
        }
        for (record, place) in deliver {
            couriers.spawn(deliver_one(desk.clone(), source.clone(), targets.clone(), record, place));
        }
        tokio::select! {
            biased;
            () = shutdown.begun() => {}
            () = desk.changed.notified() => {}
            () = tokio::time::sleep(AGAIN_AFTER), if !looked => {}
            () = clock.sleep_until(next_at), if looked => {}
        }
        while writers.try_join_next().is_some() || couriers.try_join_next().is_some() {}
    }
    // An interrupted delivery is repeated; recipients see its id twice.
    couriers.shutdown().await;
    under_way.iter().for_each(|it| it.cancelled.store(true, Ordering::Relaxed));
    while writers.join_next().await.is_some() {}
}

async fn due(desk: &Arc<ExportQueue>) -> Option<Due> {
    let desk = desk.clone();
    match tokio::task::spawn_blocking(move || desk.due()).await {
        Ok(Ok(due)) => Some(due),
        Ok(Err(error)) => {
            tracing::warn!(error = error_chain(&error), "exports cannot be kept, trying again");
            None
        }
        Err(error) => {
            tracing::error!(%error, "exports cannot be looked through");
            None
        }
    }
}

async fn write_one(
    desk: Arc<ExportQueue>,
    source: Arc<dyn Source>,
    billing: BillingClient,
    record: ExportRecord,
    progress: Arc<Progress>,
    shutdown: Shutdown,
) {
    let export_id = record.export_id.clone();
    let ((path, partial), bytes_max) = (desk.places(&export_id), desk.bytes_max());
    let counts = progress.clone();
    let written = tokio::task::spawn_blocking(move || {
        let written = write(&*source, &billing, &record.order, &partial, &counts, bytes_max);
        let written = written.and_then(|it| {
            rename_into_place(&partial, &path).map(|()| it).map_err(|it| it.to_string().into())
        });
        let _ = std::fs::remove_file(&partial);
        written
    });
    let written = written.await.unwrap_or_else(|error| {
        tracing::error!(export_id, %error, "export ended by a panic");
        Err("the export failed by an error of this program".to_owned().into())
    });
    let written = match written {
        // During shutdown, the store may be closed first.
        _ if progress.cancelled.load(Ordering::Relaxed) || shutdown.is_begun() => None,
        Err(ExportFailure { reason, transient: true }) => {
            tracing::warn!(export_id, reason, "export waits for a cell, and then begins again");
            progress.paused.store(true, Ordering::Relaxed);
            desk.changed.notify_one();
            Backoff::fixed(CELL_PAUSE).wait(shutdown.begun()).await;
            None
        }
        written => Some(written.map_err(|it| it.reason)),
    };
    match &written {
        Some(Ok(Written { row_count, byte_count })) => {
            tracing::info!(export_id, row_count, byte_count, "export is ready");
        }
        Some(Err(reason)) => tracing::warn!(export_id, reason, "export failed"),
        None => {}
    }
    note(desk, move |desk| desk.written(&export_id, written)).await;
}

async fn deliver_one(
    desk: Arc<ExportQueue>,
    source: Arc<dyn Source>,
    targets: Arc<Targets>,
    record: ExportRecord,
    place: usize,
) {
    let export_id = record.export_id.clone();
    let (path, _) = desk.places(&export_id);
    let outcome = targets.deliver(&*source, &record, place, &path).await;
    match &outcome {
        Ok(()) => tracing::info!(export_id, place, "export is delivered"),
        Err(failure) => {
            tracing::warn!(export_id, place, again = failure.passing, "export is not delivered");
        }
    }
    note(desk, move |desk| desk.delivered(&export_id, place, outcome)).await;
}

/// Records a change in the queue. A change that cannot be persisted is lost at a restart, and its work is repeated.
async fn note(
    desk: Arc<ExportQueue>,
    what: impl FnOnce(&ExportQueue) -> Result<(), super::store::ExportStoreError> + Send + 'static,
) {
    match tokio::task::spawn_blocking(move || what(&desk)).await {
        Ok(Ok(())) => {}
        Ok(Err(error)) => tracing::warn!(error = error_chain(&error), "outcome of an export cannot be kept"),
        Err(error) => tracing::error!(%error, "outcome of an export cannot be kept"),
    }
}

/// Writes the rows of an export, day by day.
fn write(
    source: &dyn Source,
    billing: &BillingClient,
    order: &ExportRequest,
    path: &Path,
    progress: &Progress,
    bytes_max: u64,
) -> Result<Written, ExportFailure> {
    let company_id = CompanyId::parse(&order.company_id).map_err(|error| error.to_string())?;
    let zone = jiff::tz::TimeZone::get(&order.time_zone).map_err(|error| error.to_string())?;
    let days = order.days().map_err(|error| error.to_string())?;
    let layout = Layout::new(tables::table(order.what, zone), source.names(&company_id), &order.language);
    let mut file = TableFile::create(path, order.format(), layout.shown.table.clone())
        .map_err(|error| in_words(&error))?;
    let mut amounts = ContactAmounts::new(billing, &company_id);
    for day in &days {
        write_day(source, &mut amounts, &company_id, order, day, (&layout, &mut file), progress)?;
        if progress.cancelled.load(Ordering::Relaxed) {
            return Err("the export was cancelled".to_owned().into());
        }
        let length = std::fs::metadata(path).map_or(0, |it| it.len());
        if length > bytes_max {
            return Err(format!("the file is larger than {bytes_max} bytes: ask for a shorter period").into());
        }
        progress.day_count.fetch_add(1, Ordering::Relaxed);
    }
    let written = file.finish().map_err(|error| in_words(&error))?;
    if written.byte_count > bytes_max {
        return Err(format!("the file is larger than {bytes_max} bytes: ask for a shorter period").into());
    }
    Ok(written)
}

/// The client-facing reason why a file could not be written, without local paths.
fn in_words(error: &WriteError) -> String {
    match error {
        WriteError::Io { source, .. } => format!("the file could not be written: {source}"),
        other => error_chain(other),
    }
}

fn write_day(
    source: &dyn Source,
    amounts: &mut ContactAmounts<'_>,
    company_id: &CompanyId,
    order: &ExportRequest,
    day: &StepSpan,
    (layout, file): (&Layout, &mut TableFile),
    progress: &Progress,
) -> Result<(), ExportFailure> {
    let mut failed = None;
    let mut put = |row: Vec<Value>| {
        if progress.cancelled.load(Ordering::Relaxed) {
            return ControlFlow::Break(());
        }
        match file.write(&layout.row(&row)) {
            Ok(()) => {
                progress.row_count.store(file.row_count(), Ordering::Relaxed);
                ControlFlow::Continue(())
            }
            Err(error) => {
                failed = Some(in_words(&error));
                ControlFlow::Break(())
            }
        }
    };
    let range = (day.from, day.to);
    let filter = order.filter().map_err(|error| error_chain(&error))?;
    let walked = match order.what {
        ExportTable::Contacts => source
            .contacts(company_id, range, filter.as_ref(), &mut |it| put(tables::contact(it, amounts.of(it)))),
        ExportTable::Answers => source.contacts(company_id, range, filter.as_ref(), &mut |it| {
            tables::answers(it).try_for_each(&mut put)
        }),
        ExportTable::Intervals => source.intervals(company_id, range, &mut |it| {
            let selected = filter.as_ref().is_none_or(|filter| filter.queue_id == it.queue_id);
            if selected { put(tables::interval(it)) } else { ControlFlow::Continue(()) }
        }),
        ExportTable::CompanyIntervals => {
            source.company_intervals(company_id, range, &mut |it| put(tables::interval(it)))
        }
        ExportTable::Timesheets => {
            source.timesheets(company_id, range, &mut |it| put(tables::timesheet(&day.label, it)))
        }
        ExportTable::Terms => source.terms(company_id, range, &mut |it| put(tables::term(&day.label, it))),
    };
    walked?;
    failed.map_or(Ok(()), |reason| Err(reason.into()))
}
