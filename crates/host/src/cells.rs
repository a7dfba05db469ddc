//! Starts work for every cell, including the cells that are added while the process runs.

use std::time::Duration;

use trunkline_model::vocabulary::Cell;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_log::SharedLog;

/// How often the number of cells is compared. It is a read from memory.
const CHECK_EVERY: Duration = Duration::from_secs(1);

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
