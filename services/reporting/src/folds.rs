//! The folds of one book: a task for each partition.
//!
//! Each has a thread of its own: a large import takes the processor for seconds.

use futures::FutureExt as _;
use tokio::sync::mpsc;
use trunkline_model::facts::{AgentFact, BillingFact, ContactFact, RoutingFact};
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::platform::Platform;

use crate::book::Partition;
use crate::catch_up::CatchUp;
use crate::follow::{SharedBook, follow};

/// Tasks that fold into one book. Dropping this detaches them; they run until their group ends.
pub(crate) struct Folds {
    stop: Shutdown,
    /// Closed when the last one has ended.
    running: mpsc::Receiver<()>,
}

impl Folds {
    /// Folds the partitions of `catch_up` from the book's watermarks on.
    pub(crate) fn begin(
        platform: &Platform,
        group: &Shutdown,
        book: &SharedBook,
        catch_up: &CatchUp,
    ) -> Self {
        let (stop, (sender, running)) = (Shutdown::new(), mpsc::channel(1));
        book.follow(catch_up);
        for &(name, cell) in catch_up.partitions() {
            let (log, telemetry) = (platform.log.clone(), platform.telemetry.clone());
            let (book, catch_up) = (book.clone(), catch_up.clone());
            let task = match name {
                LogName::Agents => follow::<AgentFact>(log, cell, book, catch_up, telemetry).boxed(),
                LogName::Contacts => follow::<ContactFact>(log, cell, book, catch_up, telemetry).boxed(),
                LogName::Routing => follow::<RoutingFact>(log, cell, book, catch_up, telemetry).boxed(),
                LogName::Billing => follow::<BillingFact>(log, cell, book, catch_up, telemetry).boxed(),
                _ => continue,
            };
            let (ended, stop, running) = (group.clone(), stop.clone(), sender.clone());
            group.spawn_thread("reporting/fold", async move {
                tokio::select! {
                    biased;
                    () = ended.begun() => {}
                    () = stop.begun() => {}
                    () = task => {}
                }
                drop(running);
            });
        }
        Self { stop, running }
    }

    /// Stops the tasks, each at a record boundary.
    pub(crate) async fn stop(mut self) {
        self.stop.begin();
        while self.running.recv().await.is_some() {}
    }
}

/// The partitions that a cell's book is folded from.
pub(crate) fn partitions(cell: Cell) -> [Partition; 4] {
    [LogName::Contacts, LogName::Routing, LogName::Agents, LogName::Billing].map(|log| (log, cell))
}
