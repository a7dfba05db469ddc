//! The folds of one book: a task for each partition.
//!
//! Each has a thread of its own: a large import takes the processor for seconds.

use std::ops::Range;

use tokio::sync::mpsc;
use trunkline_model::facts::{AgentFact, BillingFact, ContactFact, DirectoryFact, RoutingFact};
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::cells;
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_log::SharedLog;

use crate::ReportingConfig;
use crate::book::{Folded, Partition};
use crate::catch_up::CatchUp;
use crate::follow::{SharedBook, Traced, follow};

/// Tasks that fold into one book. Dropping this detaches them; they run until the process ends.
pub(crate) struct Folds {
    stop: Shutdown,
    /// Closed when the last one has ended.
    running: mpsc::Receiver<()>,
}

/// What the folds of a book have in common.
struct Spawner {
    platform: Platform,
    config: ReportingConfig,
    process: Shutdown,
    stop: Shutdown,
    running: mpsc::Sender<()>,
    book: SharedBook,
    catch_up: CatchUp,
}

impl Folds {
    /// Folds every partition from the book's watermarks on, including those of cells that are added later.
    pub(crate) fn begin(
        platform: &Platform,
        config: &ReportingConfig,
        process: &Shutdown,
        book: &SharedBook,
        catch_up: &CatchUp,
    ) -> Self {
        let (stop, (sender, running)) = (Shutdown::new(), mpsc::channel(1));
        let spawner = Spawner {
            platform: platform.clone(),
            config: config.clone(),
            process: process.clone(),
            stop: stop.clone(),
            running: sender,
            book: book.clone(),
            catch_up: catch_up.clone(),
        };
        let cell_count = platform.log.cell_count();
        spawner.spawn_cells(0..cell_count);
        let (ended, stopped) = (process.clone(), stop.clone());
        process.spawn("reporting/cells", async move {
            let mut known_count = cell_count;
            loop {
                let cell_count = tokio::select! {
                    biased;
                    () = ended.begun() => return,
                    () = stopped.begun() => return,
                    cell_count = cells::added(&spawner.platform.log, known_count) => cell_count,
                };
                spawner.spawn_cells(known_count..cell_count);
                known_count = cell_count;
            }
        });
        Self { stop, running }
    }

    /// Stops the tasks, each at a record boundary.
    pub(crate) async fn stop(mut self) {
        self.stop.begin();
        while self.running.recv().await.is_some() {}
    }
}

impl Spawner {
    fn spawn_cells(&self, cells: Range<u32>) {
        for (log, cell) in partitions(&self.platform.log, &self.config) {
            match log {
                _ if !cells.contains(&cell.0) => {}
                LogName::Directory => self.spawn::<DirectoryFact>(cell),
                LogName::Agents => self.spawn::<AgentFact>(cell),
                LogName::Contacts => self.spawn::<ContactFact>(cell),
                LogName::Routing => self.spawn::<RoutingFact>(cell),
                LogName::Billing => self.spawn::<BillingFact>(cell),
                LogName::Reports
                | LogName::Audit
                | LogName::Threads
                | LogName::Campaigns
                | LogName::Quality
                | LogName::Workforce => {}
            }
        }
    }

    fn spawn<F: Folded + Traced>(&self, cell: Cell) {
        let Self { platform, process, stop, running, book, catch_up, .. } = self;
        let (log, telemetry) = (platform.log.clone(), platform.telemetry.clone());
        let task = follow::<F>(log, cell, book.clone(), catch_up.clone(), telemetry);
        let (ended, stop, running) = (process.clone(), stop.clone(), running.clone());
        process.spawn_thread("reporting/fold", async move {
            tokio::select! {
                biased;
                () = ended.begun() => {}
                () = stop.begun() => {}
                () = task => {}
            }
            drop(running);
        });
    }
}

/// The partitions that the book is folded from: the directory is in cell 0 alone, and reporting's own log and the audit log are not
/// among them.
pub(crate) fn partitions(log: &SharedLog, config: &ReportingConfig) -> Vec<Partition> {
    let cells = (0..log.cell_count()).map(Cell);
    let all = cells.flat_map(|cell| LogName::ALL.map(|log| (log, cell)));
    all.filter(|(log, cell)| match log {
        LogName::Directory => *cell == Cell(0),
        // Timesheets cover all cells, so that any process can answer. Their slices are cut from both logs.
        LogName::Agents | LogName::Contacts => true,
        LogName::Reports
        | LogName::Audit
        | LogName::Threads
        | LogName::Campaigns
        | LogName::Quality
        | LogName::Workforce => false,
        _ => config.serves(*cell),
    })
    .collect()
}
