//! The folds of one book: a task for each partition.
//!
//! Each has a thread of its own: a large import takes the processor for seconds.

use tokio::sync::mpsc;
use trunkline_model::facts::{AgentFact, BillingFact, ContactFact, DirectoryFact, RoutingFact};
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_runtime::event_log::SharedLog;
use trunkline_runtime::platform::Platform;
use trunkline_runtime::shutdown::Shutdown;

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
struct Spawner<'a> {
    platform: &'a Platform,
    process: &'a Shutdown,
    stop: Shutdown,
    running: mpsc::Sender<()>,
    book: &'a SharedBook,
    catch_up: &'a CatchUp,
}

impl Folds {
    /// Folds every partition from the book's watermarks on.
    pub(crate) fn begin(
        platform: &Platform,
        config: &ReportingConfig,
        process: &Shutdown,
        book: &SharedBook,
        catch_up: &CatchUp,
    ) -> Self {
        let (stop, (sender, running)) = (Shutdown::new(), mpsc::channel(1));
        let spawner = Spawner { platform, process, stop: stop.clone(), running: sender, book, catch_up };
        for (log, cell) in partitions(&platform.log, config) {
            match log {
                LogName::Directory => spawner.spawn::<DirectoryFact>(cell),
                LogName::Agents => spawner.spawn::<AgentFact>(cell),
                LogName::Contacts => spawner.spawn::<ContactFact>(cell),
                LogName::Routing => spawner.spawn::<RoutingFact>(cell),
                LogName::Billing => spawner.spawn::<BillingFact>(cell),
                LogName::Reports | LogName::Audit | LogName::Threads => {}
            }
        }
        Self { stop, running }
    }

    /// Stops the tasks, each at a record boundary.
    pub(crate) async fn stop(mut self) {
        self.stop.begin();
        while self.running.recv().await.is_some() {}
    }
}

impl Spawner<'_> {
    fn spawn<F: Folded + Traced>(&self, cell: Cell) {
        let Self { platform, process, stop, running, book, catch_up } = self;
        let (log, telemetry) = (platform.log.clone(), platform.telemetry.clone());
        let task = follow::<F>(log, cell, (*book).clone(), (*catch_up).clone(), telemetry);
        let (ended, stop, running) = ((*process).clone(), stop.clone(), running.clone());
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
        // Timesheets cover all cells, so that any process can answer.
        LogName::Agents => true,
        LogName::Reports | LogName::Audit | LogName::Threads => false,
        _ => config.serves(*cell),
    })
    .collect()
}
