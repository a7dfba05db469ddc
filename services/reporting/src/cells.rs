//! Opens the cells that are assigned to this process, and closes those that go to others.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use parking_lot::Mutex;
use trunkline_model::vocabulary::Cell;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::cells::{CellClosed, added, keep_open};
use trunkline_runtime_host::database::{discard_unfinished, rebuild_path};
use trunkline_runtime_host::placement::Placement;
use trunkline_runtime_host::platform::Platform;

use crate::catch_up::CatchUp;
use crate::folds::{Folds, partitions};
use crate::follow::SharedBook;
use crate::hosting::{self, ActiveStore, CellHealth, HostedReports, blocking};
use crate::publisher::{CellFigures, Publishing};
use crate::service::ReportingApi;
use crate::{ReportingConfig, ReportingError, store_path};

/// How long the publisher and the copier of a closed cell may take to give their leases back.
const CLOSED_WITHIN: Duration = Duration::from_secs(5);

/// State shared by the cells of a process.
pub(crate) struct ReportingCells {
    pub platform: Platform,
    pub config: ReportingConfig,
    pub reports: ReportingApi,
    pub publishing: Publishing,
    /// `None` without voters: the process then follows every cell, and publishes nothing.
    pub placement: Option<Placement>,
    pub shutdown: Shutdown,
    /// Begins once the last request is answered.
    pub served: Shutdown,
}

impl ReportingCells {
    /// Makes the process unready for the present cells at once. The future hosts them, and those that are added, until shutdown.
    pub fn run(&self) -> impl Future<Output = ()> {
        let mut known_count = self.platform.log.cell_count();
        // Cell 0 comes last, because its component keeps the process unready until then.
        let mut cells: FuturesUnordered<_> =
            (0..known_count).rev().map(|it| self.follow(Cell(it), true)).collect();
        async move {
            loop {
                tokio::select! {
                    biased;
                    () = self.shutdown.begun() => break,
                    Some(()) = cells.next() => {}
                    count = added(&self.platform.log, known_count) => {
                        cells.extend((known_count..count).map(|it| self.follow(Cell(it), false)));
                        known_count = count;
                    }
                }
            }
            cells.collect::<()>().await;
        }
    }

    /// Only a cell that the process gets `at_start` keeps it unready. One death would otherwise make all survivors unready.
    fn follow(&self, cell: Cell, at_start: bool) -> impl Future<Output = ()> {
        let (books, served) = (&self.reports.books, self.config.serves(cell));
        let (health, awaited) =
            (CellHealth::new(&self.platform.health, cell), at_start && served && books.unsplit().is_none());
        if served {
            books.cells().insert(cell, None);
        }
        if !awaited {
            health.clear();
        }
        async move {
            let (awaited, path) = (AtomicBool::new(awaited), store_path(&self.platform.data_dir, cell));
            if !served {
                return discard(&path);
            }
            let closed = |why| match why {
                CellClosed::Unassigned => {
                    awaited.store(false, Ordering::Relaxed);
                    books.cells().remove(&cell);
                    health.clear();
                }
                CellClosed::Expired => discard(&path),
                CellClosed::Failed(reason) => health.folds.not_ready(reason),
            };
            let open = || async {
                let tasks = self.task_group();
                books.cells().insert(cell, None);
                let hosted =
                    Box::pin(self.host(cell, &health, awaited.load(Ordering::Relaxed), &tasks)).await;
                books.cells().insert(cell, None);
                tasks.drained(CLOSED_WITHIN).await;
                hosted
            };
            keep_open("reporting", cell, self.placement.as_ref(), &self.shutdown, closed, open).await;
        }
    }

    /// A group that ends with the process, and whose panics end the process.
    fn task_group(&self) -> Shutdown {
        let tasks = Shutdown::new();
        let (process, group) = (self.shutdown.clone(), tasks.clone());
        self.shutdown.spawn("reporting/cell", async move {
            tokio::select! {
                () = process.begun() => {}
                () = group.begun() => {}
            }
            group.drained(CLOSED_WITHIN).await;
            assert_eq!(group.panicked(), [""; 0]);
        });
        tasks
    }

    /// Opens a cell's store, and folds into it until shutdown begins or the cell is left to other processes.
    async fn host(
        &self,
        cell: Cell,
        health: &CellHealth,
        awaited: bool,
        tasks: &Shutdown,
    ) -> Result<(), ReportingError> {
        let Self { platform, config, reports, .. } = self;
        let (books, path) = (&reports.books, store_path(&platform.data_dir, cell));
        let host = hosting::host(platform, config, tasks, cell, health).await;
        let (store, mut book) = hosting::open(&platform.log, cell, &path).await?;
        if book.watermarks.is_empty() {
            let _ = std::fs::remove_file(rebuild_path(&path));
            if books.unsplit().is_some() {
                let (store, now) = (store.clone(), platform.clock.now());
                blocking(move || store.mark_rebuilt(now)).await?;
                book.rebuilt_at = Some(now);
            }
        } else if rebuild_path(&path).exists() {
            // An earlier process began a rebuild.
            store.file.rebuild().request();
        }
        let (book, component) = (SharedBook::new(book), health.folds.clone());
        let catch_up = match awaited {
            true => CatchUp::new(component.clone(), partitions(cell)),
            false => CatchUp::beside(component.clone(), partitions(cell)),
        };
        let folds = Folds::begin(platform, tasks, &book, &catch_up);
        books.cells().insert(cell, Some(book.clone()));
        if let Some(placement) = self.placement.clone() {
            let figures =
                CellFigures::new(cell, book.clone(), books.clone(), Arc::new(reports.never_stale()));
            let (publishing, group) = (self.publishing.clone(), tasks.clone());
            tasks.spawn_thread("reporting/publisher", async move {
                Box::pin(publishing.hold(cell, figures, &placement)).await;
                group.begin();
            });
        }
        let serving = async {
            tasks.begun().await;
            if self.shutdown.is_begun() {
                self.served.begun().await;
            }
            books.cells().insert(cell, None);
            tasks.drained(CLOSED_WITHIN).await;
        };
        let hosted = HostedReports {
            platform: platform.clone(),
            cell,
            configuration: books.configuration.clone(),
            tasks: tasks.clone(),
            component,
            book,
            active: Mutex::new(ActiveStore::new(store, catch_up, folds)),
        };
        Ok(host.run(hosted, serving).await?)
    }
}

/// Deletes the files of a closed cell. Most cells have none.
pub(crate) fn discard(path: &Path) {
    let _ = discard_unfinished(path);
    let _ = std::fs::remove_file(path);
    let _ = std::fs::remove_file(rebuild_path(path));
}
