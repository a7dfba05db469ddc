//! Opens the cells that are assigned to this process, and closes those that go to others.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::Notify;
use trunkline_model::vocabulary::{Cell, Millis};
use trunkline_runtime::error_chain;
use trunkline_runtime::health::Component;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::cells::{CellClosed, each_cell, keep_open};
use trunkline_runtime_host::database::admin::is_rebuilding;
use trunkline_runtime_host::database::{discard_unfinished, rebuild_path};
use trunkline_runtime_host::placement::Placement;
use trunkline_runtime_host::platform::Platform;

use crate::hosting::{self, HostedLedger};
use crate::print::Fonts;
use crate::store::{DatabaseError, Store, closed_path, ledger_path, split};
use crate::view::SharedView;
use crate::{BillingError, issuer, owner};

/// How long the issuer and the copier of a closed cell may take to give their leases back.
const CLOSED_WITHIN: Duration = Duration::from_secs(5);

/// State shared by the cells of a process.
pub(crate) struct BillingCells {
    pub platform: Platform,
    pub view: SharedView,
    pub fonts: Fonts,
    /// Where this process answers.
    pub address: String,
    pub lease_ttl: Millis,
    pub store_health: Component,
    pub issuer_health: Component,
    pub shutdown: Shutdown,
}

impl BillingCells {
    /// Starts a task for each cell. With `follows_all` the process closes none.
    pub async fn start(self, follows_all: bool) {
        self.store_health.ready();
        self.split_ledger().await;
        let (platform, shutdown) = (self.platform.clone(), self.shutdown.clone());
        let placement = match follows_all {
            true => {
                Placement::join_for(&platform, "billing", [].into(), &self.address, self.lease_ttl, &shutdown)
            }
            false => Placement::join(&platform, "billing", &self.address, self.lease_ttl, &shutdown),
        };
        let cells = Arc::new(self);
        each_cell(&platform.log, &shutdown, move |cell| {
            let mut view = cells.view.lock();
            view.cell_count = view.cell_count.max(cell.0 + 1);
            view.peers.iter().for_each(|it| it.expect_cells(view.cell_count));
            cells.shutdown.spawn("billing/owner", cells.clone().follow(cell, placement.clone()));
        });
    }

    async fn split_ledger(&self) {
        let (view, shutdown, data_dir) =
            (self.view.clone(), self.shutdown.clone(), self.platform.data_dir.clone());
        let cell_count = self.platform.log.cell_count();
        if cell_count == 1 {
            return;
        }
        let progress = move |percent: u64| {
            view.lock().fell_behind(Cell(0), format!("splits the ledger by cell: {percent} %"));
            if shutdown.is_begun() { Err(DatabaseError::Closed) } else { Ok(()) }
        };
        let done = tokio::task::spawn_blocking(move || split(&data_dir, cell_count, &progress)).await;
        if let Err(error) = done.unwrap_or(Err(DatabaseError::Panicked))
            && !self.shutdown.is_begun()
        {
            tracing::warn!(
                reason = error_chain(&error),
                "could not split the ledger; the logs are read again"
            );
        }
    }

    async fn follow(self: Arc<Self>, cell: Cell, placement: Placement) {
        let path = ledger_path(&self.platform.data_dir, cell);
        let closed = |why| match why {
            CellClosed::Unassigned => self.leave(cell, &path),
            CellClosed::Expired => [&path, &closed_path(&path), &rebuild_path(&path)]
                .into_iter()
                .for_each(|it| drop(std::fs::remove_file(it))),
            CellClosed::Failed(reason) => {
                self.view.lock().stop_answering(cell);
                self.view.lock().fell_behind(cell, reason);
            }
        };
        let open = || async {
            let tasks = Shutdown::new();
            let hosted = Box::pin(self.host(cell, &placement, &tasks)).await;
            tasks.drained(CLOSED_WITHIN).await;
            hosted
        };
        keep_open("billing", cell, Some(&placement), &self.shutdown, closed, open).await;
    }

    fn leave(&self, cell: Cell, path: &Path) {
        if discard_unfinished(path).is_ok() {
            // There is no file if the cell has never been here, or has left before.
            let _ = std::fs::rename(path, closed_path(path));
        }
        let mut view = self.view.lock();
        if view.stores.contains_key(&cell) {
            // Another cell whose store cannot be written says so again at its next checkpoint.
            self.store_health.ready();
        }
        view.close(cell);
        if cell == issuer::PARTITION {
            view.issuer_elsewhere = true;
            self.issuer_health.ready();
        }
    }

    /// Opens a cell's store, and owns the cell or stands by for it until shutdown begins or it is left to other processes. `tasks`
    /// are those that use the store.
    async fn host(
        self: &Arc<Self>,
        cell: Cell,
        placement: &Placement,
        tasks: &Shutdown,
    ) -> Result<(), BillingError> {
        let Self { platform, view, .. } = &**self;
        let path = ledger_path(&platform.data_dir, cell);
        // An earlier attempt may still have the file.
        if let Some(earlier) = view.lock().stores.remove(&cell) {
            earlier.close();
        }
        // Without the closed file, the store begins with a copy or with the logs.
        let _ = if path.exists() {
            std::fs::remove_file(closed_path(&path))
        } else {
            std::fs::rename(closed_path(&path), &path)
        };
        let host = hosting::host(platform, tasks, cell, path.clone(), self.store_health.clone()).await;
        let store = tokio::task::spawn_blocking(move || open(&path, cell)).await??;
        view.lock().open(cell, store.clone());
        if is_rebuilding(store.path()) && !store.outdated() {
            // An earlier process began a rebuild.
            store.rebuild().request();
        }
        let warm = Arc::new(Notify::new());
        if cell == issuer::PARTITION {
            tasks.spawn("billing/issuer", self.clone().issue(store.clone(), warm.clone(), tasks.clone()));
        }
        let (process, group) = (self.shutdown.clone(), tasks.clone());
        // At shutdown all leases are given back at the same time.
        tasks.spawn_endless("billing/cell", async move {
            process.begun().await;
            group.begin();
        });
        let serving = async {
            Box::pin(owner::run(platform, cell, placement, view, &store, &warm)).await;
            view.lock().stop_answering(cell);
            tasks.drained(CLOSED_WITHIN).await;
        };
        Ok(host.run(HostedLedger::new(platform, view, cell, &store), serving).await?)
    }

    /// A process that is still catching up would hold the issuer's lease without issuing.
    async fn issue(self: Arc<Self>, store: Store, warm: Arc<Notify>, tasks: Shutdown) {
        tokio::select! {
            () = tasks.begun() => {}
            () = warm.notified() => Box::pin(issuer::run(&self, &store, &tasks)).await,
        }
    }
}

/// Opens a cell's store, or an empty one in place of one with other cells. Blocks.
fn open(path: &Path, cell: Cell) -> Result<Store, DatabaseError> {
    let store = Store::open_or_quarantine(path)?;
    // The entries of a ledger that could not be split would count twice.
    if store.guarded(|it| it.has_other_cells(cell)).unwrap_or(true) {
        tracing::warn!(%cell, "the ledger's store is not of this cell alone; it is set aside and rebuilt");
        store.reset()?;
    }
    Ok(store)
}
