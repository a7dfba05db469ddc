//! Starts work for every cell, including the cells that are added while the process runs.

use std::error::Error;
use std::time::Duration;

use trunkline_model::vocabulary::Cell;
use trunkline_runtime::error_chain;
use trunkline_runtime::retry::Backoff;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_log::SharedLog;

use crate::placement::Placement;

/// How often the number of cells is compared. It is a read from memory.
const CHECK_EVERY: Duration = Duration::from_secs(1);
const REOPEN_AFTER: Duration = Duration::from_secs(2);
/// How long the database of a cell stays on disk after it has gone to other processes. In a rolling upgrade it may come back.
const CLOSED_KEPT: Duration = Duration::from_secs(3_600);

/// Why a cell's database is not open.
pub enum CellClosed {
    /// The cell is left to other processes. This may be reported repeatedly.
    Unassigned,
    /// It has been so for an hour: its files are to be deleted.
    Expired,
    /// It is opened again after a pause.
    Failed(String),
}

/// Runs `open` whenever `cell` is assigned to this process, and again after a failure, until shutdown begins. `open` hosts the cell's
/// database until the cell leaves. Without a `placement` the cell is always assigned, and the first end without a failure is final.
pub async fn keep_open<F, E>(
    service: &'static str,
    cell: Cell,
    placement: Option<&Placement>,
    shutdown: &Shutdown,
    closed: impl Fn(CellClosed),
    open: impl Fn() -> F,
) where
    F: Future<Output = Result<(), E>>,
    E: Error,
{
    while !shutdown.is_begun() {
        if let Some(placement) = placement {
            let assigned = placement.assigned(cell, || closed(CellClosed::Unassigned));
            match tokio::time::timeout(CLOSED_KEPT, assigned).await {
                Ok(true) => {}
                Ok(false) => return,
                Err(_) => {
                    closed(CellClosed::Expired);
                    continue;
                }
            }
        }
        let reason = match Box::pin(open()).await {
            Ok(()) if placement.is_some() => continue,
            Ok(()) => return,
            Err(error) => error_chain(&error),
        };
        tracing::error!(service, %cell, reason, "cell is opened again");
        closed(CellClosed::Failed(reason));
        Backoff::fixed(REOPEN_AFTER).wait(shutdown.begun()).await;
    }
}

/// Calls `start` for every cell before it returns, and later for each cell that is added, until shutdown begins.
pub fn each_cell(log: &SharedLog, shutdown: &Shutdown, mut start: impl FnMut(Cell) + Send + 'static) {
    let known_count = log.cell_count();
    (0..known_count).map(Cell).for_each(&mut start);
    each_added_cell(log, known_count, shutdown, start);
}

/// Calls `start` for each cell beyond the first `known_count`, once the log has it, until shutdown begins.
pub fn each_added_cell(
    log: &SharedLog,
    mut known_count: u32,
    shutdown: &Shutdown,
    mut start: impl FnMut(Cell) + Send + 'static,
) {
    let (log, group) = (log.clone(), shutdown.clone());
    shutdown.spawn("cells", async move {
        loop {
            let cell_count = tokio::select! {
                biased;
                () = group.begun() => return,
                cell_count = added(&log, known_count) => cell_count,
            };
            (known_count..cell_count).map(Cell).for_each(&mut start);
            known_count = cell_count;
        }
    });
}

/// Resolves with the number of cells once it exceeds `known_count`. Cancel-safe.
pub async fn added(log: &SharedLog, known_count: u32) -> u32 {
    loop {
        let cell_count = log.cell_count();
        if cell_count > known_count {
            return cell_count;
        }
        tokio::time::sleep(CHECK_EVERY).await;
    }
}
